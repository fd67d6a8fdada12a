using Akka.Actor;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Storage.Scrubbing;

/// <summary>Has an embedded folder check its files on the medium, including those that no replica reads while it runs.</summary>
internal sealed class FilesCheck(EmbeddedFolder folder, IActorRef scrub) : PartCheck(StorageParts.Folder)
{
    public override void ReadNext() => folder.Verify(ScrubStep.TargetBytes).ContinueWith(
        read => scrub.Tell(
            read.IsCompletedSuccessfully
                ? StepOf(read.Result)
                : new ScrubStep(0) { Failure = $"The files cannot be read: {read.Exception?.GetBaseException().Message}" },
            scrub),
        CancellationToken.None,
        TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default);

    private ScrubStep StepOf(FolderScrubStep read) => new(read.Bytes, read.IsComplete ? null : read.Progress)
    {
        Defect = read.Findings.MaxBy(static found => found.PersistenceId.Length > 0) is { PersistenceId: var id } named
            ? new StorageDefect(Part, $"The file {named.File} is corrupt{(id.Length > 0 ? $", and has data of {id}" : "")}.")
            {
                Files = read.Findings,
            }
            : null,
    };
}
