using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Reflection;

namespace Akka.Smr.Persistence.Plugins;

/// <summary>Repeats the request with which a recovering actor has loaded its snapshot from another store.</summary>
internal sealed class ForeignSnapshotLoader : ReceiveActor
{
    public ForeignSnapshotLoader(IActorRef actor, IActorRef store, LoadSnapshot request, TaskCompletionSource<long> result)
    {
        Receive<LoadSnapshotResult>(loaded => Stop(() => result.SetResult(loaded.Snapshot?.Metadata.SequenceNr ?? 0)));
        Receive<LoadSnapshotFailed>(failed => Stop(() => result.SetException(failed.Cause)));

        // If the store does not reply, the actor stops after its recovery-event-timeout.
        Receive<Terminated>(_ => Stop(result.SetCanceled));
        Context.Watch(actor);
        store.Tell(request, Self);
    }

    /// <summary>Returns true if a new recovery of a persistent actor would not start from the snapshot with this number.</summary>
    public static async Task<bool> HasOther(ExtendedActorSystem system, IActorRef actor, long sequenceNr)
    {
        if (RequestOf(actor) is not var (store, plugin, request))
            return false;
        var result = new TaskCompletionSource<long>(Continuations.In(system));
        system.SystemActorOf(Props.Create<ForeignSnapshotLoader>(actor, store, request, result).WithDeploy(Deploy.Local));
        try
        {
            return await result.Task.ConfigureAwait(false) != sequenceNr;
        }
        catch (Exception) when (sequenceNr == 0 && IsOptional(system.Settings.Config, plugin))
        {
            // With snapshot-is-optional, the actor has already accepted the same failure.
            return false;
        }
    }

    private static bool IsOptional(Config config, string? plugin)
    {
        var section = string.IsNullOrEmpty(plugin) ? config.GetString("akka.persistence.snapshot-store.plugin") : plugin;
        return config.GetBoolean(
            $"{section}.snapshot-is-optional", config.GetBoolean("akka.persistence.snapshot-store-plugin-fallback.snapshot-is-optional"));
    }

    private static (IActorRef Store, string? Plugin, LoadSnapshot Request)? RequestOf(IActorRef actor)
    {
        // A replay request names neither the snapshot store nor the criteria. Only the actor's instance has them.
        if (actor is not ActorRefWithCell { Underlying: ActorCell cell }
            || AkkaInternals.Current.ActorOf(cell) is not Eventsourced instance)
            return null;

        // An id is often computed from Context.Self, so the properties need the actor's context. The actor is waiting for its replay.
        (IActorRef, string?, LoadSnapshot)? request = null;
        cell.UseThreadContext(() => request = (
            instance.SnapshotStore,
            instance.SnapshotPluginId,
            new LoadSnapshot(instance.SnapshotterId, instance.Recovery.FromSnapshot, instance.Recovery.ToSequenceNr)));
        return request;
    }

    private void Stop(Action complete)
    {
        Context.Stop(Self);
        complete();
    }
}
