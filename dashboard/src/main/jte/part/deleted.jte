@import java.util.List
@import io.spillway.admin.AdminClient
@import io.spillway.admin.ExpiredAnswer.Expired
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param String bucket
@param List<Expired> objects
@param boolean keys
<div class="answer" id="restored" aria-live="polite"></div>
<table>
<thead><tr>@if(keys)<th scope="col">Key</th>@endif<th scope="col" class="${keys ? "n wide" : "n"}">Size</th><th scope="col" class="${keys ? "wide" : null}">Deleted</th><th scope="col" class="wide">By rule</th><th scope="col">Until</th><th scope="col"><span class="unseen">Actions</span></th></tr></thead>
<tbody>
@for(var object : objects)
<tr>@if(keys)<td class="key"><a href="/objects/${bucket}/object?key=${AdminClient.encode(object.key())}">${object.key()}</a></td>@endif<td class="${keys ? "n wide" : "n"}">${Words.size(object.bytes())}</td><td class="${keys ? "wide" : null}">@template.part.time(at = object.at())</td><td class="wide">${object.rule()} <small>of ${object.policy()}</small></td><td>@template.part.time(at = object.until())</td><td><form hx-post="/objects/${bucket}/restore" hx-target="#restored" hx-disabled-elt="find button"><input type="hidden" name="key" value="${object.key()}"><input type="hidden" name="version" value="${object.version()}">@template.part.deed(visit = visit, needs = "author", label = "Restore", look = "quiet")</form></td></tr>
@endfor
</tbody>
</table>
