using Akka.Actor;
using Akka.Actor.Internal;
using Akka.Dispatch;

namespace Akka.Smr.TestKit.Loop;

/// <summary>
/// Runs a mailbox for its system messages and at most one other message. <see cref="Mailbox.Run"/> handles two even at a throughput of
/// one, and a dispatcher's deadline would end the turn by the real clock.
/// </summary>
internal sealed class MailboxTurn(Mailbox mailbox) : IRunnable
{
    private static readonly Func<Mailbox, bool> IsClosed = PrivateMembers.Bind<Func<Mailbox, bool>>("IsClosed");
    private static readonly Func<Mailbox, ActorCell> CellOf = PrivateMembers.Bind<Func<Mailbox, ActorCell>>("get_Actor");
    private static readonly Action<Mailbox> HandleSystemMessages = PrivateMembers.Bind<Action<Mailbox>>("ProcessAllSystemMessages");
    private static readonly MessageHandling HandleMessages = PrivateMembers.Bind<MessageHandling>("ProcessMailbox");
    private static readonly Func<Mailbox, bool> SetIdle = PrivateMembers.Bind<Func<Mailbox, bool>>("SetAsIdle");
    private static readonly Scheduling ScheduleIfNotEmpty = PrivateMembers.Bind<Scheduling>("RegisterForExecution");

    private delegate void MessageHandling(Mailbox mailbox, int furtherMessages, long deadline);

    private delegate bool Scheduling(MessageDispatcher dispatcher, Mailbox mailbox, bool assumesMessage, bool assumesSystemMessage);

    public void Run()
    {
        var outer = InternalCurrentActorCellKeeper.Current;
        try
        {
            if (IsClosed(mailbox))
                return;
            InternalCurrentActorCellKeeper.Current = CellOf(mailbox);
            HandleSystemMessages(mailbox);
            HandleMessages(mailbox, furtherMessages: 0, deadline: 0);
        }
        finally
        {
            InternalCurrentActorCellKeeper.Current = outer;
            SetIdle(mailbox);
            ScheduleIfNotEmpty(mailbox.Dispatcher, mailbox, assumesMessage: false, assumesSystemMessage: false);
        }
    }

    public void Execute() => Run();
}
