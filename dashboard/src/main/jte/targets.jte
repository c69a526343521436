@import io.spillway.dashboard.TargetPages.Targets
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param Targets targets
@template.layout(visit = visit, title = "Targets", command = "spillway target list", content = @`
@if(targets.rows().isEmpty())
<h1>No target yet: everything stays on these disks.</h1>
<p>A target is a bucket of AWS S3 or Backblaze B2, or a folder. Policies move cold objects there, and all metadata is backed up there once a day.</p>
@else
<h1>Targets</h1>
<div hx-get="/targets/retention-gaps" hx-trigger="load" aria-live="polite"></div>
@for(var row : targets.rows())
<section class="thing">
<h2>@template.part.swatch(places = targets.places(), target = row.target().name()) ${row.target().name()}</h2>
@if(row.isInService())
<p>Holds ${Words.size(row.holds().bytes())} in ${Words.count(row.holds().objects(), "object")}.@if(row.holds().movedToday() > 0) ${Words.count(row.holds().movedToday(), "object")} (${Words.size(row.holds().bytesToday())}) went there today.@endif@if(row.holds().waiting() > 0) <a href="/work">${Words.count(row.holds().waiting(), "object")} on the way</a>.@endif</p>
@else
<p class="alarm"><strong>Needs attention.</strong> It ${row.target().state()}.</p>
<p>It holds ${Words.size(row.holds().bytes())} in ${Words.count(row.holds().objects(), "object")}, of which ${Words.size(row.holds().bytesOnlyThere())} are nowhere else. ${Words.count(row.holds().waiting(), "move")} wait for it.</p>
@endif
@if(row.holds().deadBytes() > 0)<p>It also holds ${Words.size(row.holds().deadBytes())} of garbage, which is charged until it is collected.</p>@endif
<dl class="facts">
<div><dt>Place</dt><dd>${row.target().where()}</dd></div>
@if(!row.target().details().isEmpty())<div><dt>Connection</dt><dd>${String.join("; ", row.target().details())}</dd></div>@endif
<div><dt>Class</dt><dd>${row.target().storageClass()}</dd></div>
@if(row.target().layout().equals("native"))<div><dt>Objects</dt><dd>each under its own name</dd></div>@elseif(row.target().packObjects() > 1)<div><dt>Packs</dt><dd>up to ${Words.size(row.target().packBytes())} and ${Words.count(row.target().packObjects(), "object")}</dd></div>@endif
<div><dt>Owner</dt><dd>${row.target().owner()}</dd></div>
<div><dt>Encryption</dt><dd>${row.target().encryption()}</dd></div>
<div><dt>Compression</dt><dd>${row.target().compression()}@if(row.target().compressedBytes() < row.target().originalBytes()): ${Words.size(row.target().originalBytes())} compressed to ${Words.size(row.target().compressedBytes())} since the node started@endif</dd></div>
<div><dt>Open to lifecycle rules of</dt><dd>${row.target().accounts().isEmpty() ? "no account" : row.target().accounts().contains("*") ? "all accounts" : "account " + String.join(", ", row.target().accounts())}</dd></div>
@if(row.target().pace() != null)<div><dt>Rate limit</dt><dd>${row.target().pace()}</dd></div>@endif
<div><dt>Last backup</dt><dd>@template.part.time(at = row.holds().lastBackup())</dd></div>
<div><dt>Next backup</dt><dd>@template.part.time(at = row.holds().nextBackup())</dd></div>
<div><dt>Requests since startup</dt><dd>${Words.count(row.target().calls())}, ${Words.count(row.target().failedCalls())} failed</dd></div>
</dl>
<div class="deeds">
<form hx-post="/targets/${row.target().name()}/probe" hx-target="next .answer" hx-disabled-elt="find button">@template.part.deed(visit = visit, needs = "operator", label = "Probe it")</form>
<form hx-post="/targets/${row.target().name()}/full-probe" hx-target="next .answer" hx-disabled-elt="find button">@template.part.deed(visit = visit, needs = "operator", label = "Run the full probe")</form>
<form hx-post="/targets/${row.target().name()}/backup" hx-target="next .answer" hx-disabled-elt="find button">@template.part.deed(visit = visit, needs = "operator", label = "Back up all metadata now")</form>
<form hx-post="/targets/${row.target().name()}/audit" hx-target="next .answer" hx-disabled-elt="find button">@template.part.deed(visit = visit, needs = "operator", label = "Start an audit")</form>
</div>
<div class="answer" aria-live="polite"></div>
</section>
@endfor
@endif
<section>
<h2>Add a target</h2>
<p>Add targets on the command line, so that no browser stores their credentials:</p>
<pre class="command" tabindex="0">spillway target add cold --type s3 --bucket my-archive --region eu-west-3 --credentials aws.credentials
spillway target add b2 --type b2 --bucket my-archive --credentials b2.credentials
spillway target add shelf --type directory --path /mnt/archive</pre>
</section>
`)
