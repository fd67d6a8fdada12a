using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.Calls;
using Akka.Smr.Projections;

namespace Hotel;

/// <summary>Mails a receipt after each checkout, unless the guest was erased. After a failure, it may get an event again.</summary>
public sealed class Receipts(Smr smr, IMailer mailer) : EventSubscriber("receipts", StartAt.Now)
{
    public override async Task Handle(IReadOnlyList<AggregateEvent> events, CancellationToken cancellationToken)
    {
        var guests = smr.Aggregates(Guest.Region);
        foreach (var e in events)
        {
            if (e.Event is not CheckedOut checkout)
                continue;
            var guest = await guests.Query<GuestState>(checkout.Guest.ToString(), new GetGuest(), cancellationToken: cancellationToken);
            if (guest.ValueOrThrow().Email is { } address)
                await mailer.SendReceipt(address, checkout.TotalCents, idempotencyKey: e.Key, cancellationToken);
        }
    }
}

/// <summary>A mail service that sends one mail for each key.</summary>
public interface IMailer
{
    Task SendReceipt(string address, long cents, string idempotencyKey, CancellationToken cancellationToken);
}

/// <summary>Logs instead of sending. It omits the address, because no erasure reaches a log.</summary>
internal sealed class LoggingMailer(ILogger<LoggingMailer> log) : IMailer
{
    public Task SendReceipt(string address, long cents, string idempotencyKey, CancellationToken cancellationToken)
    {
        if (log.IsEnabled(LogLevel.Information))
            log.LogInformation("The receipt {Key} is for {Cents} cents.", idempotencyKey, cents);
        return Task.CompletedTask;
    }
}
