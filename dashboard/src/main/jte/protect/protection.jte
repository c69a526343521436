@import io.spillway.admin.ProtectionAnswer
@import io.spillway.dashboard.Visit
@import java.util.List
@param Visit visit
@param List<ProtectionAnswer> buckets
@param String exposed
@template.layout(visit = visit, title = "Protection", command = "spillway bucket protection", content = @`
<h1>Protection</h1>
@if(!exposed.isEmpty())<p class="notice warn">${exposed}</p>@endif
@if(!buckets.isEmpty())
<section>
<h2>If this site were lost now</h2>
@template.protect.table(visit = visit, buckets = buckets)
</section>
@endif
<section>
<h2>Protect a bucket</h2>
<p>Add this line to its policy. The target gets every write within about a minute, and the history lets you roll back overwrites and deletes.</p>
<pre class="command" tabindex="0">protect: { target: NAME, every: 60s, history: 7d }</pre>
<p><a href="/policies">Choose a policy</a></p>
</section>
`)
