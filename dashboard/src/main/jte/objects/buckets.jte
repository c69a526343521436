@import io.spillway.admin.AdminClient
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.objects.BucketPages.BucketList
@import io.spillway.dashboard.objects.Folder
@param Visit visit
@param BucketList list
@template.layout(visit = visit, title = "Buckets", command = "aws s3 ls", content = @`
<div class="title"><h1>Buckets</h1>@if(visit.mayUseS3())<button class="main" data-dialog="create">Create bucket</button>@endif</div>
@if(list.rows().isEmpty() && list.problem().isEmpty())
<section class="empty">
@template.part.icon(name = "bucket")
<h2>No buckets yet</h2>
<p>Create a bucket, then drop files into it or point an S3 client at it.</p>
</section>
@endif
@if(!list.rows().isEmpty() || visit.isTenant())
<section class="browser">
@if(!list.problem().isEmpty())<p class="notice">${list.problem()}</p>@endif
<form class="find" action="/objects" role="search">
<input name="find" type="search" aria-label="Bucket, or bucket/prefix" placeholder="Go to bucket/prefix" autocomplete="off">
<button>Open</button>
</form>
@if(!list.rows().isEmpty())
<table data-plain>
<thead><tr><th scope="col">Bucket</th>@if(!visit.isTenant())<th scope="col" class="wide">Account</th><th scope="col" class="n">Objects</th><th scope="col" class="n">Size</th><th scope="col" class="n wide">Of which noncurrent</th><th scope="col" class="n wide">Quota</th>@endif</tr></thead>
<tbody>
@for(var row : list.rows())
<tr><td class="key">@template.part.icon(name = "bucket")<a href="${Folder.at(row.name(), list.endpoint().prefix()).link()}">${row.name()}</a></td>
@if(row.bucket() != null)
<td class="wide">${row.bucket().account()}</td>
@if(row.bucket().problem() != null)
<td colspan="4" class="alarm">Not readable: ${row.bucket().problem()}</td>
@elseif(row.usage() == null)
<td colspan="4" class="n muted">not counted yet</td>
@else
<td class="n">${Words.count(row.usage().objects())}</td><td class="n">${Words.size(row.usage().bytes() + row.usage().oldBytes())}</td><td class="n wide">${Words.size(row.usage().oldBytes())}</td>
<td class="n wide">${row.bucket().mostBytes() != null ? Words.size(row.bucket().mostBytes()) : row.bucket().mostObjects() != null ? Words.count(row.bucket().mostObjects(), "object") : "none"}</td>
@endif
@endif
</tr>
@endfor
</tbody>
</table>
@endif
@if(list.next() != null)<p><a class="button" href="/objects?after=${AdminClient.encode(list.next())}">Next page</a></p>@endif
</section>
@endif
<dialog id="create" aria-label="New bucket">
<h2>New bucket</h2>
<form class="fields" hx-post="/objects" hx-target="next .answer">
<label class="full">Name <input name="bucket" required autocomplete="off"><small>3 to 63 lower-case letters, digits, hyphens and dots.</small></label>
@if(!visit.isTenant())<label>Account <select name="account">@for(var account : list.accounts())<option selected="${account.equals("default")}">${account}</option>@endfor</select></label>@endif
<label>Storage policy <select name="x-spillway-storage-policy"><option value="">Default</option>@for(var policy : list.endpoint().storagePolicies())<option>${policy}</option>@endfor</select></label>
<label class="check"><input type="checkbox" name="versioning"> Versioning: keep overwritten and deleted objects</label>
<label class="check"><input type="checkbox" name="x-amz-bucket-object-lock-enabled" value="true"> Object lock: includes versioning, and cannot be turned off</label>
<div class="deeds"><button class="main">Create</button><button type="button" data-close>Cancel</button></div>
</form>
<div class="answer" aria-live="polite"></div>
</dialog>
`)
