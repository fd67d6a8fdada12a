using Akka.Actor;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Storage.Scrubbing;

/// <summary>Stores a running replica's storage id again, deletes the earlier records, and stops. The next check shows the result.</summary>
internal sealed class IdentityRewriter(GroupSettings settings, Identity self) : StorageProcedure(settings)
{
    public static Props Props(GroupSettings settings, Identity self) => Actor.Props.Create(() => new IdentityRewriter(settings, self));

    protected override ILocalMessage ResultOf(string? failure) => new Ended();

    protected override IEnumerable<Action> Steps() =>
        ReplaceEvents(JournalIds.Identity(Settings), StorageIdActor.EventOf(Settings, self));

    private sealed record Ended : ILocalMessage;
}
