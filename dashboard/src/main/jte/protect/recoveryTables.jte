@import io.spillway.admin.RecoveryReportAnswer
@import io.spillway.admin.RecoveryTestAnswer
@import io.spillway.dashboard.Words
@import java.time.temporal.ChronoUnit
@param RecoveryReportAnswer report
<p>From ${report.since().toString()} to ${report.made().toString()}. Cluster <span class="key">${report.cluster()}</span>, namespace <span class="key">${report.namespace()}</span>. All times are in UTC.</p>
<section>
<h2>Recovery points</h2>
@if(report.buckets().isEmpty())
<p>No bucket is protected to a target.</p>
@else
<p>The loss of the site loses the writes since a bucket's recovery point. <em>Promised</em> is the greatest age that its policy allows, and <em>reached</em> the greatest that it may have had while it was observed.</p>
<table class="stack" data-plain>
<thead><tr><th scope="col">Bucket</th><th scope="col">Target</th><th scope="col">Promised</th><th scope="col">Reached</th><th scope="col">Lapses</th><th scope="col">Observed</th><th scope="col">Last test</th></tr></thead>
<tbody>
@for(var bucket : report.buckets())
<tr><td class="key">${bucket.bucket()}</td><td data-name="Target" class="key">${bucket.target()}</td><td data-name="Promised">${bucket.promised()}</td><td data-name="Reached">${bucket.reached()}</td><td data-name="Lapses">@if(bucket.lateSeconds() + bucket.missingSeconds() > 0)<strong>${bucket.lapses()}</strong>@else${bucket.lapses()}@endif</td><td data-name="Observed">${bucket.observed()}</td><td data-name="Last test">${bucket.describeLastTest()}</td></tr>
@endfor
</tbody>
</table>
@endif
</section>
<section>
<h2>Not protected</h2>
@if(report.unprotected().isEmpty())
<p>${report.buckets().isEmpty() ? "There are no buckets." : "Every bucket is shown to survive the loss of this site."}</p>
@else
<table data-plain>
<thead><tr><th scope="col">Bucket</th><th scope="col">Reason</th></tr></thead>
<tbody>
@for(var gap : report.unprotected())
<tr><td class="key">${gap.bucket()}</td><td>${Words.capitalize(gap.reason())}.</td></tr>
@endfor
</tbody>
</table>
@endif
</section>
<section>
<h2>Recovery tests</h2>
<p>A test restores a target's backups into scratch space, reads objects from the target and compares their checksums. ${RecoveryTestAnswer.KEY_NOT_TRIED}</p>
@if(report.tests().isEmpty())
<p>No test ran in this period.</p>
@else
<table class="stack" data-plain>
<thead><tr><th scope="col">Started</th><th scope="col">Target</th><th scope="col">Result</th><th scope="col">Time to serve</th><th scope="col">Coverage</th></tr></thead>
<tbody>
@for(var test : report.tests())
<tr><td data-name="Started"><time>${test.begun().truncatedTo(ChronoUnit.SECONDS).toString()}</time></td><td data-name="Target" class="key">${test.target()}</td><td data-name="Result"><span class="badge ${test.assessment().holds() ? "good" : "warn"}">${Words.capitalize(test.result())}</span></td><td data-name="Time to serve">${test.timeToServe()}</td><td data-name="Coverage">${test.coverage()}@if(test.problem() != null)<br><span class="key">${test.problem()}</span>@endif@for(var failure : test.firstFailures())<br><span class="key">${failure}</span>@endfor</td></tr>
@endfor
</tbody>
</table>
@endif
@for(var target : report.targets())
<p>Next test of target <span class="key">${target.name()}</span>: ${target.nextTest() == null ? "none is scheduled" : target.nextTest().toString()}.</p>
@endfor
</section>
