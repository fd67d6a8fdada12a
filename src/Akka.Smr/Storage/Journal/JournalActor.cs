using Akka.Actor;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// One incarnation of a replica's journal. It has the storage id read or created, and then starts the actor that recovers the records. The
/// replica sends its writes directly to that actor. This actor sends <see cref="JournalCorrupt"/> or <see cref="JournalFailed"/> at most
/// once and then stops. The replica starts the next incarnation under another actor name, so late replies to this one are dropped.
/// </summary>
internal sealed class JournalActor(GroupSettings settings, AcknowledgedRecord acknowledged) : UntypedActor
{
    private readonly RecoveryPermits _permits = RecoveryPermits.For(Context.System, settings.JournalPluginId);
    private IActorRef? _child;
    private StorageIdentified? _identified;
    private bool _hasEnded;
    private bool _hasDeletedId;
    private Exception? _childFailure;

    // The result of the first attempt to read, while a second one runs.
    private JournalCorrupt? _corruption;

    private Props IdentityProps => StorageIdActor.Props(settings, acknowledged);

    public static Props Props(GroupSettings settings, AcknowledgedRecord acknowledged = default) =>
        Actor.Props.Create(() => new JournalActor(settings, acknowledged));

    protected override void PreStart()
    {
        if (_permits.Request(Self))
            Read(IdentityProps, "identity");
    }

    protected override void PostStop() => _permits.Release(Self);

    // A failed child must not continue with its in-memory state, because the storage may hold more or less.
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(cause =>
    {
        _childFailure = cause;
        return Directive.Stop;
    });

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case JournalCorrupt or JournalFailed or MarkMissing when !Sender.Equals(_child):
                break;
            case RecoveryPermitted:
                Read(IdentityProps, "identity");
                break;
            case JournalRecovered recovered:
                _permits.Release(Self);
                if (_identified!.RecoveryFenceEpoch > Math.Max(recovered.Group?.Epoch ?? long.MaxValue, recovered.RecoveryFence.Epoch))
                    recovered = recovered with { RecoveryFence = new RecoveryFence(_identified.RecoveryFenceEpoch, Round: 0) };
                Context.Parent.Tell(recovered with { HasOwner = _identified.HasOwner, Replacement = _identified.Replacement });
                break;
            case JournalGrown:
                Context.Parent.Tell(message);
                break;
            case StorageIdentified identified:
                (_identified, _corruption) = (identified, null);
                Read(RecordsProps(identified), _hasDeletedId ? null : "records");
                break;
            case MarkMissing missing when !settings.Repair:
                ReportAndStop(RecoveryFailureClassifier.MissingHighWaterMark(missing.Storage, missing.Last));
                break;
            case MarkMissing missing:
                Read(MissingMarkCheck.Props(settings, missing), name: null);
                break;
            case MissingMarkCheck.StorageIdDeleted:
                (_identified, _hasDeletedId) = (null, true);
                Read(IdentityProps, name: null);
                break;
            case JournalCorrupt when _corruption is not null:
            case UnusedStreamReset.Done { WasUnused: false }:
                ReportAndStop(_corruption!);
                break;
            case JournalCorrupt { IsEndUncertain: true } corrupt when settings.Repair:
                _corruption = corrupt;
                Read(UnusedStreamReset.Props(settings, _identified?.Self.Storage), name: null);
                break;
            case UnusedStreamReset.Done:
                Read(_identified is null ? IdentityProps : RecordsProps(_identified), name: null);
                break;
            case JournalCorrupt { IsRepairable: true } corrupt when _identified is not null:
                // Corrupt records stay until their repair is complete, and a crash may precede their deletion.
                _corruption = corrupt;
                Read(RecordsProps(_identified, skipsUnneeded: true), "needed-records");
                break;
            case JournalFailed { Fault: ReplicaFault.DiskFault } failed when _identified is null:
                ReportAndStop(failed with { IsUnavailable = true });
                break;
            case JournalCorrupt or JournalFailed:
                ReportAndStop((ILocalMessage)message);
                break;
            case Terminated:
                ReportAndStop(
                    JournalFailed.Of(_childFailure, "The journal's actor has stopped because of an internal error; see the log."));
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private Props RecordsProps(StorageIdentified identified, bool skipsUnneeded = false) =>
        RecordsActor.Props(settings, identified, acknowledged, Context.Parent, skipsUnneeded);

    /// <summary>Replaces the child with that of the next stage.</summary>
    private void Read(Props props, string? name)
    {
        if (_child is not null)
            Context.Stop(Context.Unwatch(_child));
        _child = Context.Watch(Context.ActorOnSameDispatcher(props, name));
    }

    private void ReportAndStop(ILocalMessage failure)
    {
        if (_hasEnded)
            return;
        _hasEnded = true;
        Context.Parent.Tell(failure);
        Context.Stop(Self);
    }
}
