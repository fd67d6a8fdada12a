using Akka.Actor;
using Akka.Event;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Platforms;
using Akka.Smr.StateMachines.Keys;
using Akka.Smr.StateMachines.Snapshots;
using Akka.Smr.StateMachines.Speculation;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.StateMachines.Hosting;

/// <summary>The state that the parts of a <see cref="MachineHost"/> share, and their access to the replica and its store.</summary>
internal sealed class MachineContext(
    StateMachineVersions versions, EntryRunner entries, StartMachine start, IActorContext actor, ILoggingAdapter log)
{
    private readonly IActorRef _replica = actor.Parent;

    public StateMachineVersions Versions => versions;

    public EntryRunner Entries => entries;

    public GroupSettings Settings => start.Settings;

    /// <summary>False if only the initial state can be restored; see <see cref="CheckpointRestoreException"/>.</summary>
    public bool TrustsCheckpoints => start.TrustsCheckpoints;

    /// <summary>True if <see cref="KeyPlacement"/> applies.</summary>
    public bool MovesKeys => start is { MovesKeys: true, TrustsCheckpoints: true, Settings.ExternalOrder: null } && versions.CanHaveKeyFile;

    /// <inheritdoc cref="StartMachine.Platform" />
    public NodePlatform? Platform => start.Platform;

    public IActorContext Actor => actor;

    public IActorRef Self { get; } = actor.Self;

    public ILoggingAdapter Log => log;

    /// <summary>Null if all handlers run in place.</summary>
    public Speculator? Speculator { get; } = start.Speculates ? new(versions, start.Settings, actor, log) : null;

    public MachineMode Mode { get; set; } = new MachineMode.Running();

    /// <summary>Sends a message to the replica.</summary>
    public void Report(ILocalMessage message) => _replica.Tell(message, Self);

    /// <summary>Tells the store that a snapshot will not be completed.</summary>
    public void Abandon(IActorRef store, EntryId id, string reason) => store.Tell(new AbandonSnapshot(id, reason), Self);

    /// <summary>Requests the first piece of a stored snapshot. <see cref="StateLoader"/> receives the pieces.</summary>
    public void BeginReading(SnapshotMeta snapshot, IActorRef store, bool isRollback)
    {
        var restorer = new SnapshotRestorer(snapshot, store, versions, Settings) { IsRollback = isRollback };
        Mode = new MachineMode.Restoring(restorer);
        store.Tell(restorer.Request, Self);
    }

    /// <summary>Takes over the parts of a restored snapshot that are not the user's state.</summary>
    /// <param name="restorer">The reader of that snapshot.</param>
    /// <param name="hasRows">False if the reader already has all keys that are needed.</param>
    public void Adopt(SnapshotRestorer restorer, bool hasRows = false)
    {
        entries.Growth.OnRestored(restorer.StateSize);
        entries.Restore(restorer.Header.Position, restorer.Sessions, restorer.Header.Chain, restorer.ScheduledWork);
        entries.Results.Reset(restorer.Header.ExpectsReceipts);
        entries.Forks = restorer.Header.Forks;
        entries.Keys = new GroupKeys(versions, restorer.Keys, restorer.Header.KeysOnDisk);
        if (hasRows && restorer.Header is { KeysIndexed: > 0 } or { IsOfKeyFile: true })
            entries.Keys.OpenRows(restorer.Header.KeysIndexed);
        entries.Level.Restore(restorer.Header.FeatureLevel);
    }
}
