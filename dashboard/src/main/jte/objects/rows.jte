@import io.spillway.dashboard.Places
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.objects.FolderPages.Listing
@import io.spillway.dashboard.objects.ObjectLink
@param Visit visit
@param Listing listing
!{var folder = listing.folder();}
!{var page = listing.page();}
!{var selects = visit.mayUseS3() || visit.hasRole("author");}
!{var tiering = !visit.isTenant() && !folder.showsVersions();}
@if(!listing.problem().isEmpty())
<p class="notice bad">This key may not list these objects. ${listing.problem()}</p>
@elseif(page == null)
<p class="muted" role="status">Searching…</p>
@elseif(page.objects().isEmpty() && page.folders().isEmpty())
<div class="empty">
@template.part.icon(name = "folder")
@if(!folder.search().isEmpty())
<h2>${folder.search().startsWith("tag:") ? "No object matches" : "No key contains"} “${folder.search()}”</h2>
<p>To search by tag, enter <code>tag:KEY=VALUE</code>. Deleted objects are not searched; they are listed under Versions.</p>
@else
<h2>${folder.prefix().isEmpty() ? "This bucket is empty" : "No key begins with " + folder.prefix()}</h2>
@if(!folder.prefix().equals(folder.directory()))<p><a href="${new ObjectLink(folder.bucket(), folder.prefix(), "").urlFor("object")}">Was it deleted?</a></p>@endif
@if(visit.mayUseS3())<p>Drop files or folders here to upload them.</p>@endif
@endif
</div>
@else
<table data-plain>
<thead><tr>
@if(selects)<td class="pick"><input id="select-all" type="checkbox" aria-label="Select all on this page"></td>@endif
<th scope="col" aria-sort="${folder.view().equals("name") ? "ascending" : null}">@if(folder.isFlat())<a href="${folder.withView("name").link()}">Name</a>@else Name@endif</th>
@template.objects.sort(folder = folder, label = "Size", first = "largest", second = "smallest", look = "n")
@template.objects.sort(folder = folder, label = "Modified", first = "newest", second = "oldest", look = "wide")
@if(tiering)<th scope="col" class="wide">Last read</th><th scope="col">Location</th><th scope="col" class="wide">Next step</th>@else<th scope="col">${folder.showsVersions() ? "Version" : "Storage class"}</th>@endif
</tr></thead>
<tbody>
!{int row = 0;}
@for(var prefix : page.folders())
        !{var size = page.sizes() == null ? null : page.sizes().get(prefix);}
<tr>@if(selects)<td class="pick"><input type="checkbox" name="folder-${row++}" value="${new ObjectLink(folder.bucket(), prefix, "").selection()}" aria-label="Select ${prefix}"></td>@endif
<td class="key">@template.part.icon(name = "folder")<a href="${folder.open(prefix).link()}">${folder.relativeName(prefix)}</a></td>
          <td class="n">@if(size != null)${size.complete() ? "" : "at least "}${Words.size(size.bytes())}<br><small class="wide">${Words.count(size.objects(), "object")}</small>@endif</td>
          <td class="wide" colspan="${tiering ? 2 : 1}"></td>
          <td>@if(size != null)@for(var held : size.locations().entrySet())
            <span class="place">@template.part.swatch(places = listing.places(), target = held.getKey().isEmpty() ? null : held.getKey()) ${held.getKey().isEmpty() ? "Local" : held.getKey().equals(Places.LOST) ? "Lost" : held.getKey()}@if(size.locations().size() > 1 || !size.complete()) <small class="wide">${Words.size(held.getValue())}</small>@endif</span>
          @endfor@endif</td>@if(tiering)<td class="wide"></td>@endif</tr>
@endfor
@for(var object : page.objects())
!{var link = new ObjectLink(folder.bucket(), object.key(), object.version());}
!{var tier = object.tiering();}
<tr>@if(selects)<td class="pick"><input type="checkbox" name="object-${row++}" value="${link.withIfMatch(object.etag()).selection()}" aria-label="Select ${object.key()}"></td>@endif
<td class="key">@template.part.icon(name = "file")<a href="${(object.latest() || object.size() == null ? link.withVersion("") : link).urlFor("object")}">${folder.relativeName(object.key())}</a></td>
<td class="n">${object.size() == null ? "" : Words.size(object.size())}</td><td class="wide">@template.part.time(at = object.modified())</td>
@if(folder.showsVersions())
<td>@if(object.size() == null)<span class="badge warn">Delete marker</span>@elseif(object.latest())<span class="badge good">Current</span>@else<span class="badge">Noncurrent</span>@endif</td>
@elseif(tier != null)
<td class="wide muted">@template.part.time(at = tier.read())</td>
<td>@if(tier.lost())<span class="place">@template.part.swatch(places = listing.places(), target = Places.LOST) Lost</span> @elseif(tier.here() || tier.target() == null)<span class="place">@template.part.swatch(places = listing.places(), target = null) Local</span> @endif@if(tier.target() != null)<span class="place">@template.part.swatch(places = listing.places(), target = tier.target()) ${tier.target()}</span>@endif</td>
<td class="wide muted">${listing.describeNextMove(tier)}</td>
@else
<td colspan="${tiering ? 3 : 1}">${object.storageClass()}</td>
@endif
</tr>
@endfor
</tbody>
</table>
<div class="title pager">
<p>${Words.count(row, "row")}${page.cursor().isEmpty() ? "" : ", and more follow"}. @if(folder.isFlat())Search, sorting and export cover ${folder.prefix().isEmpty() ? "the whole bucket" : "this folder and all its subfolders"}.@elseif(visit.mayUseS3())Drop files or folders here to upload them; existing keys are overwritten.@endif</p>
<div class="deeds">@if(page.sizes() != null && page.sizes().values().stream().anyMatch(size -> !size.complete()))<button hx-get="${folder.link("/rows")}&sizes=full" hx-target="#keys">Count all objects</button>@endif@if(!folder.cursor().isEmpty())<a class="button" href="${folder.withCursor("").link()}">First page</a>@endif@if(!page.cursor().isEmpty())<a class="button" href="${folder.withCursor(page.cursor()).link()}">Next page</a>@endif</div>
</div>
@endif
