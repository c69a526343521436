@import io.spillway.cluster.api.name.Shell
@import io.spillway.dashboard.ObjectPages.Listing
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param Listing listing
@template.layout(visit = visit, title = listing.bucket(), command = "aws s3 ls " + Shell.quote("s3://" + listing.bucket() + "/" + listing.prefix()), content = @`
<p class="path"><a href="/objects">Objects</a> /</p>
<h1>${listing.bucket()}</h1>
<form class="find" action="/objects/${listing.bucket()}" role="search">
<label for="prefix">Key prefix</label>
<input id="prefix" name="prefix" type="search" value="${listing.prefix()}" autocomplete="off" hx-get="/objects/${listing.bucket()}" hx-trigger="input changed delay:300ms" hx-select="#keys" hx-target="#keys" hx-swap="outerHTML" hx-sync="this:replace">
<button>Find</button>
</form>
<p><a href="/objects/${listing.bucket()}/expired">Expired objects</a> · <a href="/objects/${listing.bucket()}/access">Permissions</a></p>
<div id="keys">
@if(listing.page().objects().isEmpty())
@if(listing.prefix().isEmpty())
<p>This bucket is empty.</p>
@else
<p>No key begins with <code>${listing.prefix()}</code>. <a href="${listing.deleted()}">Was it deleted?</a></p>
@endif
@else
<table>
<thead><tr><th scope="col">Key</th><th scope="col" class="n">Size</th><th scope="col" class="wide">Last read</th><th scope="col">Place</th><th scope="col" class="wide">Next step</th></tr></thead>
<tbody>
@for(var object : listing.page().objects())
<tr><td class="key"><a href="${listing.link(object)}">${object.key()}</a></td><td class="n">${Words.size(object.size())}</td><td class="wide">@template.part.time(at = object.read())</td><td class="place">@if(object.here() || object.target() == null)@template.part.swatch(places = listing.places(), target = null) here @endif@if(object.target() != null)@template.part.swatch(places = listing.places(), target = object.target()) ${object.target()}@endif</td><td class="wide">${listing.step(object)}</td></tr>
@endfor
</tbody>
</table>
@if(listing.page().next() != null)
<p><a href="${listing.next()}">Next page</a></p>
@endif
@endif
</div>
`)
