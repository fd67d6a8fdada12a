using Akka.Smr.Aggregates;
using Akka.Smr.Calls;
using Akka.Smr.Projections;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Product.Simulation.Workloads.Money;

/// <summary>
/// The recipe "React to an event": it deposits a reward for each payment into the payment's wallet. The subscriber of points is slow, and
/// returns when its token is cancelled, like a <c>BackgroundService</c>. That of cashback sends a mail after each command.
/// </summary>
internal sealed class RewardSubscriber(Payer payer, Smr smr, BankServices services) : EventSubscriber(NameOf(payer), StartAt.Beginning)
{
    private static readonly TimeSpan SlowStep = TimeSpan.FromMilliseconds(150);

    public static IReadOnlyList<Payer> All { get; } = [Payer.Points, Payer.Cashback];

    // A promotion may lose older events.
    public override bool AcceptsTrimmedFeed => true;

    public static string NameOf(Payer payer) => payer == Payer.Points ? "points" : "cashback";

    public override async Task Handle(IReadOnlyList<AggregateEvent> events, CancellationToken cancellationToken)
    {
        foreach (var e in events)
        {
            if (e.Event is not PaymentSent sent)
                continue;
            if (payer == Payer.Points)
            {
                await new TaskClock(smr.System).Delay(SlowStep, CancellationToken.None);
                if (cancellationToken.IsCancellationRequested)
                    return;
            }

            var reward = new Deposit(sent.Payment, e.AggregateId, payer, Amount: 1);
            var key = services.AccountsOfEarlierLevel.Contains(e.AggregateId) ? $"{Name}/{e.Key}" : e.Key;
            var sentAt = services.Now;
            var result = await smr.Aggregates(MoneyWorkload.Wallets).Execute(sent.Wallet, reward, new() { Key = key }, cancellationToken);
            if (result.Failure == SmrFailure.Refused)
                continue;
            result.ValueOrThrow();
            services.Deliveries.Add(new Delivery(reward, sentAt, services.Now));
            if (payer == Payer.Cashback)
                services.SendMail();
        }
    }
}
