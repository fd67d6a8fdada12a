using Akka.Actor;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// One incarnation of a replica's journal. It has the storage id read or created, and then starts the actor that recovers the records. The
/// replica sends its writes directly to that actor. This actor sends <see cref="JournalCorrupt"/> or <see cref="JournalFailed"/> at most
/// once and then stops. The replica starts the next incarnation under another actor name, so late replies to this one are dropped.
/// </summary>
internal sealed class JournalActor(GroupSettings settings) : UntypedActor
{
    private readonly RecoveryPermits _permits = RecoveryPermits.For(Context.System, settings.JournalPluginId);
    private IActorRef _identity = ActorRefs.Nobody;
    private bool _hasOwner;
    private bool _hasEnded;

    public static Props Props(GroupSettings settings) => Actor.Props.Create(() => new JournalActor(settings));

    protected override void PreStart()
    {
        if (_permits.Request(Self))
            ReadIdentity();
    }

    protected override void PostStop() => _permits.Release(Self);

    // A failed child must not continue with its in-memory state, because the storage may hold more or less.
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(_ => Directive.Stop);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case RecoveryPermitted:
                ReadIdentity();
                break;
            case JournalRecovered recovered:
                _permits.Release(Self);
                Context.Parent.Tell(recovered with { HasOwner = _hasOwner });
                break;
            case JournalGrown:
                Context.Parent.Tell(message);
                break;
            case StorageIdentified identified:
                _hasOwner = identified.HasOwner;
                Context.Unwatch(_identity);
                Context.Stop(_identity);
                Context.Watch(Context.ActorOnSameDispatcher(RecordsActor.Props(settings, identified.Self, Context.Parent), "records"));
                break;
            case JournalCorrupt or JournalFailed:
                ReportAndStop((ILocalMessage)message);
                break;
            case Terminated:
                ReportAndStop(new JournalFailed("The journal's actor has stopped because of an internal error; see the log."));
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void ReadIdentity() => _identity = Context.Watch(Context.ActorOnSameDispatcher(StorageIdActor.Props(settings), "identity"));

    private void ReportAndStop(ILocalMessage failure)
    {
        if (_hasEnded)
            return;
        _hasEnded = true;
        Context.Parent.Tell(failure);
        Context.Stop(Self);
    }
}
