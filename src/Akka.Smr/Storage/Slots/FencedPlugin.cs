using Akka.Actor;
using Akka.Persistence;

namespace Akka.Smr.Storage.Slots;

/// <summary>Forwards requests to a journal or snapshot store, and passes every reply through a <see cref="SlotFence"/>.</summary>
internal sealed class FencedPlugin(IActorRef plugin, IActorRef fence, IActorRefProvider provider) : MinimalActorRef
{
    public override ActorPath Path => plugin.Path;

    public override IActorRefProvider Provider => provider;

    protected override void TellInternal(object message, IActorRef sender)
    {
        var request = message switch
        {
            ReplayMessages read =>
                new ReplayMessages(read.FromSequenceNr, read.ToSequenceNr, read.Max, read.PersistenceId, Fenced(read.PersistentActor)),
            DeleteMessagesTo delete => new DeleteMessagesTo(delete.PersistenceId, delete.ToSequenceNr, Fenced(delete.PersistentActor)),
            WriteMessages write => new WriteMessages(write.Messages, Fenced(write.PersistentActor), write.ActorInstanceId),
            _ => message,
        };
        plugin.Tell(request, sender.IsNobody() ? sender : Fenced(sender));
    }

    private ReplyRef Fenced(IActorRef target) => new(target, fence, provider);

    private sealed class ReplyRef(IActorRef target, IActorRef fence, IActorRefProvider provider) : MinimalActorRef
    {
        public override ActorPath Path => target.Path;

        public override IActorRefProvider Provider => provider;

        // The replies for single events follow WriteMessagesSuccessful, and would wait for a second check if it began one.
        protected override void TellInternal(object message, IActorRef sender)
        {
            if (message is WriteMessagesSuccessful)
                target.Tell(message, sender);
            else
                fence.Tell(new AfterCheck(target, message, sender), ActorRefs.NoSender);
        }
    }
}
