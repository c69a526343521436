@import io.spillway.admin.AdminClient
@import io.spillway.cluster.api.name.NamespaceName
@import io.spillway.cluster.api.name.Shell
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.objects.Deletion
@import io.spillway.dashboard.objects.Folder
@import io.spillway.dashboard.objects.FolderPages.Listing
@param Visit visit
@param Listing listing
@param Deletion deletion
!{var folder = listing.folder();}
!{var plain = Folder.at(folder.bucket(), folder.prefix());}
@template.layout(visit = visit, title = folder.bucket(), command = "aws s3 ls " + Shell.quote("s3://" + NamespaceName.local(folder.bucket()) + "/" + folder.prefix()), content = @`
@template.objects.tabs(visit = visit, bucket = folder.bucket(), tab = "objects", actions = @`
@if(visit.mayUseS3())
<div class="deeds"><button data-dialog="new-folder">New folder</button><button data-pick="pick-folder">Upload folder</button><button class="main" data-pick="pick-files">Upload files</button></div>
@endif
`)
@if(visit.mayUseS3())
<section id="uploads" data-url="/objects/${AdminClient.encode(folder.bucket())}/upload" data-prefix="${AdminClient.encode(folder.directory())}" hidden>
<div class="title"><h2 role="status">Uploads</h2><button class="quiet">Cancel upload</button></div>
<progress aria-label="Upload progress" value="0"></progress>
<ul></ul>
</section>
<input id="pick-files" type="file" multiple hidden>
<input id="pick-folder" type="file" webkitdirectory hidden>
@endif
<section class="browser">
<div class="title">
<nav class="key" aria-label="Folder">@template.objects.trail(folder = folder) ${folder.prefix().substring(folder.directory().length())}</nav>
<nav class="segments" aria-label="View"><a href="${plain.link()}" aria-current="${folder.view().equals("folder") ? "true" : null}">Folders</a><a href="${plain.withView("name").link()}" aria-current="${folder.isFlat() ? "true" : null}">All objects</a><a href="${plain.withView("versions").link()}" aria-current="${folder.showsVersions() ? "true" : null}">Versions</a></nav>
</div>
<div class="title">
<form class="find" action="/objects/${AdminClient.encode(folder.bucket())}" role="search">
<input type="hidden" name="prefix" value="${folder.prefix()}">
<input name="search" type="search" value="${folder.search()}" aria-label="Search keys" placeholder="${folder.prefix().isEmpty() ? "Search the whole bucket" : "Search this folder and its subfolders"}" autocomplete="off">
<button>Search</button>
</form>
<div class="deeds">
@if(visit.mayUseS3() && !folder.showsVersions())<button data-selection hx-post="${folder.link("/zip")}" hx-include="#keys" hx-target="#keys" disabled>Download ZIP</button>@endif
        @if(visit.hasRole("author") && !folder.showsVersions())<button data-selection data-dialog="recall" hx-post="${folder.link("/selection/quote")}" hx-include="#keys" hx-target="#quote" hx-indicator="#recall" disabled>Recall…</button>@endif
@if(visit.mayUseS3())<button class="danger" data-selection data-dialog="delete" disabled>Delete…</button>@endif
@if(!folder.showsVersions() && listing.problem().isEmpty())<a class="button" href="${folder.link("/export")}">Export CSV</a>@endif
</div>
</div>
<div id="keys" hx-get="${folder.link("/rows")}" hx-trigger="${folder.isFlat() ? "load, uploaded" : "uploaded"}">
@template.objects.rows(visit = visit, listing = listing)
</div>
</section>
<dialog id="new-folder" aria-label="New folder">
<h2>New folder</h2>
<form class="fields" hx-post="${folder.link("/folders")}" hx-target="next .answer">
<label class="full">Folder name <input name="name" required autocomplete="off"></label>
<div class="deeds"><button class="main">Create folder</button><button type="button" data-close>Cancel</button></div>
</form>
<div class="answer" aria-live="polite"></div>
</dialog>
<dialog id="delete" aria-label="Delete the selection">
<h2>Delete <span id="selected">the selection</span>?</h2>
<ul id="selected-names" class="key"></ul>
@if(folder.showsVersions())
<p>The selected versions, and all versions in the selected folders, are deleted. Deleting a delete marker restores the version behind it. <b>${deletion.describeForVersions()}</b></p>
@else
<p>A folder is deleted with everything in it. <b>${deletion.describeForObjects()}</b></p>
@endif
<div class="deeds"><button type="button" data-close>Cancel</button><button class="main danger" hx-post="${folder.link("/selection/delete") + deletion.queryFor(folder.showsVersions())}" hx-include="#keys" hx-target="next .answer">Delete selection</button></div>
<div class="answer" aria-live="polite"></div>
</dialog>
<dialog id="recall" aria-label="Recall the selection">
<div class="title"><h2>Recall to local volumes</h2><button class="quiet" data-close>Close</button></div>
<p class="counting muted">Counting…</p>
<div id="quote" aria-live="polite"></div>
</dialog>
`)
