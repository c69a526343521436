@import io.spillway.admin.AdminClient
@import io.spillway.admin.BucketsAnswer
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param BucketsAnswer buckets
@template.layout(visit = visit, title = "Objects", command = "aws s3 ls", content = @`
<h1>Objects</h1>
<form class="find" action="/objects" role="search">
<label for="find">Bucket, or bucket/prefix</label>
<input id="find" name="find" type="search" placeholder="photos/2026/" autocomplete="off">
<button>Find</button>
</form>
@if(buckets.buckets().isEmpty())
<p>There is no bucket yet.</p>
@else
<table>
<thead><tr><th scope="col">Bucket</th><th scope="col" class="wide">Account</th><th scope="col" class="n">Objects</th><th scope="col" class="n">Size</th></tr></thead>
<tbody>
@for(var bucket : buckets.buckets())
<tr><td><a href="/objects/${bucket.bucket()}">${bucket.bucket()}</a></td><td class="wide">${bucket.account()}</td>@if(bucket.problem() == null)<td class="n">${Words.count(bucket.objects())}</td><td class="n">${Words.size(bucket.bytes())}</td>@else<td colspan="2" class="alarm">Not readable: ${bucket.problem()}</td>@endif</tr>
@endfor
</tbody>
</table>
@endif
@if(buckets.next() != null)
<p><a href="/objects?after=${AdminClient.encode(buckets.next())}">More buckets</a></p>
@endif
`)
