@import io.spillway.admin.ProtectionAnswer
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param ProtectionAnswer.Summary summary
@param String exposed
!{var buckets = summary.buckets();}
@template.layout(visit = visit, title = "Protection", command = "spillway bucket protection", live = true, content = @`
<h1>Protection</h1>
@if(!exposed.isEmpty())<p class="notice warn">${exposed}</p>@endif
@if(!buckets.isEmpty())
<section>
<h2>If this site were lost now</h2>
<p id="verdict"><span class="badge ${summary.assessment().holds() ? "good" : "bad"}">${summary.assessment().holds() ? "Protected" : "At risk"}</span> ${Words.capitalize(summary.assessment().headline())}.</p>
@template.protect.table(visit = visit, buckets = buckets)
</section>
@endif
<p><a href="/protection-report">Recovery report and tests</a></p>
<section>
<h2>Protect a bucket</h2>
<p>Add this line to its policy. The target gets every write within about a minute, and the history lets you roll back overwrites and deletes.</p>
<pre class="command" tabindex="0">protect: { target: NAME, every: 60s, history: 7d }</pre>
<p><a href="/policies">Choose a policy</a></p>
</section>
`)
