@import io.spillway.admin.AdminClient
@import io.spillway.dashboard.SitePages
@import io.spillway.dashboard.SitePages.Sites
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param Sites sites
@template.layout(visit = visit, title = "Sites", command = "spillway site status", live = true, content = @`
<h1>Sites</h1>
@if(sites.isAlone())
<section class="empty">@template.part.icon(name = "site")<h2>There is no second site.</h2>
<p>If this site is destroyed, data stored only on its disks is lost. Create an invitation on an empty appliance, then pair with it from the primary.</p>
<button data-dialog="invite">Become a secondary</button> <button class="main" data-dialog="pair">Add a secondary</button>
</section>
@template.part.operatorDialog(visit = visit, id = "invite", title = "Invite a primary", action = "/sites/invite", label = "Create invitation", content = @`
<p class="notice warn">After pairing, this site is read-only and uses the access keys of the primary. It must have no buckets.</p>
`)
@template.part.operatorDialog(visit = visit, id = "pair", title = "Pair with a secondary", action = "/sites/pair", label = "Pair sites", content = @`
<p>The other site becomes read-only, and receives this site's keys, settings and the buckets that you select. Replication is asynchronous, so a disaster can lose the latest writes.</p>
<label>Name of this site <input name="self" required value="primary"></label>
<label>Name of the secondary <input name="name" required></label>
<label class="full">Its S3 endpoint <input name="endpoint" required placeholder="https://b.example.com:9320"></label>
<label class="full">Its invitation <input name="token" required autocomplete="off"></label>
<label class="full">Buckets to replicate. If empty: none of the default namespace, all of any other <input name="buckets" placeholder="raw-*"></label>
      <label class="full check"><input type="checkbox" name="share" value="yes"> Share target credentials, so that it continues tiering after a failover</label>
`)
<section>
<h2>Or launch a cloud instance as the secondary</h2>
<pre class="command" tabindex="0">spillway site launch cloud --provider ec2 --region eu-west-1 --type t3.large --volume 200GB --buckets 'raw-*'</pre>
</section>
@else
<div id="now" hx-get="/sites?refresh" hx-trigger="news, every 5s" hx-select="#now" hx-swap="outerHTML">
<p id="roles">${sites.headline()}</p>
<p class="muted">The primary shows the rate and the time left under <a href="/work">Activity</a>.</p>
@if(sites.site().problem() != null)
<p class="notice bad"><strong>Needs attention.</strong> ${Words.capitalize(sites.site().problem())}.</p>
@endif
@if(sites.site().left() > 0)
<p class="notice bad"><strong>Needs attention.</strong> ${Words.count(sites.site().left(), "change")} of the former primary did not replicate before the failover. List these divergent writes with <code>spillway site divergent list</code>.</p>
@endif
<div class="columns">
<section>
<div class="title"><h2>@template.part.icon(name = "site") This site</h2><span class="badge">${Words.capitalize(sites.here())}</span></div>
<dl class="facts"><div><dt>Recovery point</dt><dd>${sites.isFollowing() ? Words.formatTimeWithSeconds(sites.site().complete()) : "now"}</dd></div><div><dt>Failover epoch</dt><dd>${sites.site().epoch()}</dd></div></dl>
</section>
<section>
<div class="title"><h2>@template.part.icon(name = "site") ${sites.site().name()}</h2><span class="badge">${Words.capitalize(sites.there())}</span></div>
<dl class="facts"><div><dt>Recovery point</dt><dd>${sites.isFollowing() ? "now" : Words.formatTimeWithSeconds(sites.site().complete())}</dd></div><div><dt>Last contact</dt><dd>${Words.formatTimeWithSeconds(sites.site().heard())}</dd></div></dl>
</section>
</div>
@template.part.chart(chart = sites.lag())
<section>
<div class="title"><h2>Buckets</h2>@if(sites.isWriting())<div><button data-dialog="limit">Limit bandwidth</button> <button data-dialog="order">Change order</button> <button data-dialog="replicate">Add buckets</button>@if(!sites.site().patterns().isEmpty()) <button data-dialog="deselect">Remove buckets</button>@endif</div>@endif</div>
@if(!sites.site().patterns().isEmpty())
<p>Selected: <code>${String.join(", ", sites.site().patterns())}</code></p>
                @if(!sites.unmatchedPatterns().isEmpty())<p class="notice warn">No bucket matches ${Words.list(sites.unmatchedPatterns())} yet.</p>@endif
@endif
@if(sites.site().describeLimit().isPresent())
<p>Bandwidth limit: <code>${sites.site().describeLimit().get()}</code></p>
@endif
@if(sites.site().buckets().isEmpty())
<p>No bucket is replicated. Select some on the primary, or write <code>replicate: ${sites.site().name()}</code> at the top of their policy.</p>
@else
<table>
<thead><tr><th scope="col">Bucket</th><th scope="col">State</th><th scope="col">Order</th><th scope="col" class="n">Late objects</th></tr></thead>
<tbody>
@for(var bucket : sites.site().buckets())
<tr><td><a href="/objects/${bucket.name()}">${bucket.name()}</a></td><td>${SitePages.describeReplicationState(bucket)}</td><td>${bucket.describeOrder()}</td><td class="n">${Words.count(bucket.late())}</td></tr>
@endfor
</tbody>
</table>
            @if(sites.isFollowing())<p><small>The lag is the age of this site's recovery point, which the slowest bucket can hold back. The primary shows the lag of each bucket.</small></p>@endif
            @endif
            @if(!sites.site().alone().isEmpty())
<p>Only this site has ${Words.list(sites.site().alone())}.</p>
@endif
@if(!sites.site().kept().isEmpty())
<p>No longer replicated; ${sites.isFollowing() ? "this site" : sites.site().name()} keeps its copy: ${Words.list(sites.site().kept())}.</p>
@endif
</section>
@if(!sites.late().isEmpty())
<section>
<div class="title"><h2>Late objects</h2><p>${Words.count(sites.lateObjects(), "object")}</p></div>
<p>Their data has not reached the secondary. They are retried every 30 seconds while other objects replicate.</p>
<table class="stack">
<thead><tr><th scope="col">Object</th><th scope="col">Since</th><th scope="col">Why</th></tr></thead>
<tbody>
@for(var late : sites.late())
<tr><td class="key"><a href="/objects/${late.bucket()}/object?key=${AdminClient.encode(late.object().key())}">${late.bucket()}/${late.object().key()}</a></td><td data-name="Since">@template.part.time(at = late.object().since())</td><td data-name="Why">${Words.capitalize(late.object().reason())}</td></tr>
@endfor
</tbody>
</table>
</section>
@endif
</div>
@template.part.operatorDialog(visit = visit, id = "order", title = "Order of writes", action = "/sites/order", label = "Change order", content = @`
<p>In strict order, the secondary shows no write without the earlier ones. In an unordered bucket, later writes overtake slow or unreadable objects, so a failover can damage a backup repository.</p>
<label>Bucket <input name="bucket" required></label>
<label>Order <select name="order"><option value="strict">strict</option><option value="unordered">unordered</option></select></label>
`)
@template.part.operatorDialog(visit = visit, id = "limit", title = "Limit bandwidth", action = "/sites/limit", label = "Set limit", content = @`
<p>Limits for time windows follow after commas. Leave the field empty for no limit.</p>
<label class="full">Bandwidth <input name="bandwidth" value="${sites.site().bandwidth()}" placeholder="20MiB/s, 5MiB/s mon-fri 08:00-18:00"></label>
<label>Time zone <input name="zone" value="${sites.site().zone()}" placeholder="UTC"></label>
`)
@template.part.operatorDialog(visit = visit, id = "replicate", title = "Replicate buckets", action = "/sites/buckets", label = "Start replication", content = @`
<p>Existing objects are copied to ${sites.site().name()}, followed by every change, including deletions.</p>
<label class="full">Bucket name or pattern <input name="pattern" required placeholder="raw-*"></label>
`)
    @if(sites.isWriting() && !sites.site().patterns().isEmpty())
        @template.part.operatorDialog(visit = visit, id = "deselect", title = "Remove buckets from the selection", action = "/sites/buckets/remove", label = "Remove from the selection", look = "main danger", content = @`
            <p>Its buckets are no longer replicated, unless another pattern or a policy selects them. Site ${sites.site().name()} keeps its copies, and no later change reaches them.</p>
            <label class="full">Bucket name or pattern <select name="selected">@for(var pattern : sites.site().patterns())<option>${pattern}</option>@endfor</select></label>
        `)
    @endif
<section>
      <div class="title"><h2>Settings</h2>@if(sites.isWriting() && !sites.settings().differences().isEmpty())<button data-dialog="resolve">Resolve a difference</button>@endif</div>
      <p>The secondary receives accounts, keys, policies, targets, webhooks and alert channels. What you configure there yourself stays and wins. Target credentials are ${sites.settings().sharesCredentials() ? "replicated" : "not replicated"}.</p>
      @for(var note : sites.settings().notes())
        <p class="notice warn">${Words.capitalize(note)}</p>
      @endfor
      @if(!sites.settings().differences().isEmpty())
        <table class="stack">
          <thead><tr><th scope="col">Setting</th><th scope="col">Difference</th><th scope="col">Fails the drill</th></tr></thead>
          <tbody>
            @for(var difference : sites.settings().differences())
              <tr><td class="key">${difference.setting()}</td><td data-name="Difference">${Words.capitalize(difference.reason())}</td><td data-name="Fails the drill">${difference.blocking() ? "yes" : "no"}</td></tr>
            @endfor
          </tbody>
        </table>
      @endif
      @if(sites.isWriting())
        <p><button data-dialog="credentials">${sites.settings().sharesCredentials() ? "Withhold" : "Share"} target credentials</button></p>
      @endif
    </section>
    @template.part.operatorDialog(visit = visit, id = "credentials", title = "Target credentials", action = "/sites/credentials", label = sites.settings().sharesCredentials() ? "Withhold them" : "Share them", content = @`
      <p>With them, the secondary continues tiering after a failover. Anyone who controls that site can then also change what is in the targets.</p>
      <input type="hidden" name="share" value="${sites.settings().sharesCredentials() ? "no" : "yes"}">
    `)
    @template.part.operatorDialog(visit = visit, id = "resolve", title = "Resolve a difference", action = "/sites/resolve", label = "Apply to both sites", content = @`
      <p>Both sites get the version that you keep. If that site lacks the setting, it is removed at the other.</p>
      <label class="full">Setting <select name="setting">@for(var difference : sites.settings().differences())<option>${difference.setting()}</option>@endfor</select></label>
      <label class="full">Keep <select name="keep"><option value="primary">This site's</option><option value="secondary">The secondary's</option></select></label>
    `)
    <section>
<h2>Verification reports</h2>
<p>Both sites are compared, version by version, by their checksums. What differs is sent again.</p>
@if(sites.isFollowing())
<p>Site ${sites.site().name()} compares, because it is the primary.</p>
@else
<form class="deeds" hx-post="/sites/compare" hx-target="next .answer" hx-disabled-elt="find button">
@template.part.deed(visit = visit, needs = "operator", label = "Compare both now")
</form>
<div class="answer" aria-live="polite"></div>
@endif
@if(!sites.history().proofs().isEmpty())
<table class="stack">
<thead><tr><th scope="col">Compared</th><th scope="col">Site</th><th scope="col">Result</th><th scope="col" class="n">Versions</th><th scope="col" class="n">Size</th><th scope="col" class="n">Sent again</th></tr></thead>
<tbody>
@for(var proof : sites.history().proofs())
<tr><td>@template.part.time(at = proof.at())</td><td data-name="Site">${proof.site()}</td><td data-name="Result">${SitePages.describeVerification(proof)}</td><td class="n" data-name="Versions">${Words.count(SitePages.totalVerifiedSlots(proof))}</td><td class="n" data-name="Size">${Words.size(SitePages.totalVerifiedBytes(proof))}</td><td class="n" data-name="Sent again">${SitePages.describeRepairs(proof)}</td></tr>
@endfor
</tbody>
</table>
@endif
</section>
<section>
<h2>Drills</h2>
<p>A drill tests whether the secondary is ready for failover. It reads a sample of objects there, writes to a copy of the metadata, and checks settings and targets. Roles and objects do not change, and replication continues.</p>
<form class="deeds" hx-post="/sites/drill" hx-target="next .answer" hx-disabled-elt="find button">
@template.part.deed(visit = visit, needs = "operator", label = "Run a drill now")
</form>
<div class="answer" aria-live="polite"></div>
@if(!sites.history().drills().isEmpty())
<table class="stack">
<thead><tr><th scope="col">Time</th><th scope="col">Result</th><th scope="col">Recovery point</th><th scope="col" class="n">Objects read</th></tr></thead>
<tbody>
@for(var drill : sites.history().drills())
<tr><td>@template.part.time(at = drill.at())</td><td data-name="Result">${SitePages.describeDrillResult(drill)}</td><td data-name="Recovery point">${Words.formatTimeWithSeconds(drill.complete())}</td><td class="n" data-name="Objects read">${Words.count(SitePages.read(drill))}</td></tr>
@endfor
</tbody>
</table>
@endif
</section>
<section>
<h2>Failover</h2>
@if(sites.isFollowing() || sites.isRestored())
<p>Make this site the primary. You see the consequences before you confirm.</p>
<form class="deeds" hx-post="/sites/promotion" hx-target="next .answer" hx-disabled-elt="find button">
@template.part.deed(visit = visit, needs = "operator", label = "Promote this site…")
</form>
<div class="answer" aria-live="polite"></div>
@else
<p>To fail over to site ${sites.site().name()}, open its dashboard, or run there:</p>
<pre class="command" tabindex="0">spillway site promote</pre>
<p>After a forced failover to this site, the former primary's backups may have objects that never arrived here.</p>
<p><button data-dialog="catch-up">Catch up from its backups…</button></p>
@template.part.operatorDialog(visit = visit, id = "catch-up", title = "Catch up from the former primary's backups", action = "/sites/catch-up", label = "Copy the objects", content = @`
  <p>The objects that this site lacks are copied in their original order. Keys that clients have changed here stay, and no delete is repeated.</p>
  <label class="full">Bucket <input name="bucket" placeholder="All replicated buckets"></label>
  <label class="full"><input type="checkbox" name="accept-partial-buckets"> Copy a bucket's objects even if the data of some is in no target</label>
  <label class="full"><input type="checkbox" name="accept-bucket-permissions"> Copy them even if the bucket has another policy or ACL here</label>
`)
@endif
</section>
@endif
`)
