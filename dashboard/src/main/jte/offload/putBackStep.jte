@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.offload.OffloadView
@param Visit visit
@param OffloadView view
<p>Return a file or a folder to its place on the share, with its times and permissions. A file that is there already is
never overwritten. The note in each folder lists what has left it.</p>
<form class="fields setup" method="post" hx-post="/offload/put-backs" hx-target="#answer" hx-disabled-elt="find button">
@template.offload.share(view = view)
<label class="full">File or folder <input name="path" required autocomplete="off" placeholder="projects/2019/">
<small>The path starts at the root of the share. A single dot means the whole share.</small></label>
<div>@template.part.deed(visit = visit, needs = "operator", label = "Put back", look = "main")</div>
</form>
<div class="answer" id="answer" aria-live="polite"></div>
