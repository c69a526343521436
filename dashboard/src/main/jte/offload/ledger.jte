@import io.spillway.admin.free.LedgerAnswer
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.offload.OffloadView
@param Visit visit
@param String bucket
@param String path
@param LedgerAnswer ledger
!{var scope = bucket + "/" + path;}
@template.layout(visit = visit, title = "Freed files", command = "spillway bucket ledger list " + bucket, content = @`
<p class="path"><a href="/offload?step=put-back">Offload</a> /</p>
<h1>Freed files</h1>
<p>These files have left their share, and their copies in <code>${scope}</code> are the only ones. No rule or client can
destroy a guarded copy.</p>
<form class="fields" method="get" action="/offload/ledger">
  <input type="hidden" name="bucket" value="${bucket}">
  <label>File or folder in the bucket <input name="path" value="${path}" autocomplete="off"></label>
  <div><button>Show</button></div>
</form>
@if(ledger.files().isEmpty())
<p>${ledger.next() == null ? "The ledger has no freed file there." : "This part of the bucket has no freed file."}</p>
@else
<table>
  <thead><tr><th scope="col">File</th><th scope="col" class="n">Size</th><th scope="col">Copy</th></tr></thead>
  <tbody>
  @for(var file : ledger.files())
    <tr><td class="key">${file.place()}</td><td class="n">${Words.size(file.size())}</td>
      <td>${file.deletable() ? "deletable" : "guarded"}${file.doubtful() ? "; its user may have deleted the file" : ""}</td></tr>
  @endfor
  </tbody>
</table>
<form class="deeds" hx-target="#answer" hx-inherit="hx-target">
  <input type="hidden" name="bucket" value="${bucket}"><input type="hidden" name="path" value="${path}">
  <button type="button" hx-post="/offload/ledger/revocations"
    hx-confirm="The links in the notes of ${scope} stop working. Continue?">Revoke the links</button>
  <button type="button" class="danger" hx-post="/offload/ledger/deletable"
    hx-confirm="Rules and clients can then DESTROY the only copies of all freed files in ${scope}. Accept this loss?">Allow deletion</button>
</form>
@endif
@if(ledger.next() != null)
<p><a href="/offload/ledger?bucket=${OffloadView.encode(bucket)}&amp;path=${OffloadView.encode(path)}&amp;after=${OffloadView.encode(ledger.next())}">Next page</a></p>
@endif
<div class="answer" id="answer" aria-live="polite"></div>
`)
