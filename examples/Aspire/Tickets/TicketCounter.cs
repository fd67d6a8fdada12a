using Akka.Smr.StateMachines;

namespace Tickets;

/// <summary>Asks for the next ticket.</summary>
public sealed record TakeTicket;

/// <summary>A ticket, whose number no other caller gets.</summary>
public sealed record Ticket(long Number);

/// <summary>Issues tickets with increasing numbers.</summary>
public sealed class TicketCounter : StateMachineActor
{
    private long _last;

    /// <summary>Declares the handlers.</summary>
    public TicketCounter()
    {
        Command<TakeTicket>(_ => new Ticket(++_last));
        Snapshot(() => new Ticket(_last), saved => _last = saved.Number);
    }
}
