using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.Calls;
using Akka.Smr.Ledger;
using Akka.Smr.Ledger.Verification;
using Akka.Streams.Dsl;
using static Released.Support;

namespace Released;

/// <summary>Numbered rounds of writes to all groups and regions of a member. Any member can continue with the next round.</summary>
internal sealed class MemberLoad(Node node)
{
    private const int Baskets = 8;

    private readonly ServiceLoad _services = new(node.System);

    public async Task SetUp()
    {
        await _services.SetUp();
        foreach (var topic in new[] { "clicks", "sales", "invoices", "carted" })
            await node.Topics.Create(topic, 1);
        await Until("the producer is registered", async () =>
        {
            Save("producer", await Producer.Register(await node.KafkaPort()));
            return true;
        });
    }

    /// <summary>Also retries the idempotent requests of the previous round, which a node of another version may have sent.</summary>
    public Task Write(int round) => Task.WhenAll(
        _services.Write(round),
        Pay(round),
        Task.WhenAll(Node.Regions.Select(region => node.Ask<Slip>(region, $"basket-{round % Baskets}", new Add(Parcel.Of(round))))),
        WithRetry(round, AddWithKeys),
        WithRetry(round, Buy),
        WithRetry(round, async number => RequireEqual($"offset {number - 1}", await node.Click(number - 1))));

    /// <summary>Retries the earlier typed calls, and makes the next. Each depends on the one before it.</summary>
    public async Task Call(int last)
    {
        foreach (var region in Node.Regions)
        {
            var version = AggregateVersion.None;
            foreach (var number in UpTo(last))
            {
                AggregateCallOptions options = new() { Key = $"c{number}", IfVersion = version, Metadata = { ["call"] = $"{number}" } };
                var result = await node.Smr.Aggregates(region).Execute<Slip>("typed", new Add(Parcel.Of(number)), options);
                RequireEqual(Check.Slip(number), result.ValueOrThrow());
                version = result.Version;
            }

            var events = await node.All(node.Smr.AggregateEventsById(region, "typed").Take(last));
            RequireEqual(UpTo(last), events.Select(e => e.Happened.Metadata["call"]));
        }
    }

    /// <summary>Checks that every round is there once, and that the first round's keys still have their replies.</summary>
    public async Task Verify(int rounds, LedgerPolicy policy)
    {
        await Task.WhenAll(_services.Verify(rounds), AddWithKeys(1), Buy(1), VerifyLedger(rounds, policy));
        RequireEqual(Enumerable.Repeat(Stock.Of(UpTo(rounds)), 4), await Check.States(node, ReadConsistency.Linearizable));
        RequireEqual(UpTo(rounds).Select(Parcel.Of), await Check.Events(node.Smr.Client("till"), rounds));
        foreach (var region in Node.Regions)
        {
            RequireEqual(Stock.Of(UpTo(rounds)), await node.Ask<Stock>(region, "bought", new GetState()));
            foreach (var basket in UpTo(rounds).GroupBy(round => round % Baskets))
                RequireEqual(Stock.Of(basket), await node.Ask<Stock>(region, $"basket-{basket.Key}", new GetState()));
            var events = await node.All(node.Smr.AggregateEventsById(region, "ann").Take(rounds));
            RequireEqual(UpTo(rounds).Select(Parcel.Of), events.Select(e => ((Added)e.Happened.Event).Parcel));
        }

        RequireEqual(UpTo(rounds).Select(round => $"click {round - 1}"), await node.Values("clicks"));
        RequireEqual(UpTo(rounds), await node.Values("invoices"));
        RequireEqual(UpTo(rounds), await node.Values("carted", "ann"));
    }

    private static async Task WithRetry(int round, Func<int, Task> request)
    {
        await request(round);
        await request(Math.Max(1, round - 1));
    }

    private async Task AddWithKeys(int round) =>
        RequireEqual(Enumerable.Repeat(Check.Slip(round), 4), await Check.AddEverywhere(node, round));

    private async Task Buy(int round) => RequireEqual($"{Check.Slip(round)} {Check.Slip(round)}", await node.Buy(round));

    /// <summary>An endorsement that lacks one answer waits a whole request-timeout for a stopped member, and that is long here.</summary>
    private async Task Pay(int round)
    {
        EndorsedTransaction? endorsed = null;
        await Until("the payment is endorsed", async () =>
        {
            using var attempt = new CancellationTokenSource(TimeSpan.FromSeconds(10));
            endorsed = await node.Ledger.Endorse(new Pay(Parcel.Of(round).Payment, round), cancellationToken: attempt.Token);
            return true;
        });
        Require((await node.Ledger.Submit(endorsed!)).IsApplied);
    }

    private async Task VerifyLedger(int rounds, LedgerPolicy policy)
    {
        var verifier = new LedgerVerifier(policy);
        var proof = await node.Ledger.Append(Bytes("audited"));
        verifier.Verify(Bytes("audited"), proof);
        var payments = (await node.Ledger.Get<Payments>("payments"))!;
        RequireEqual((Parcel.Of(rounds).Payment, UpTo(rounds).Sum()), (payments.Last, payments.Sums.Values.Sum()));

        List<string> entries = [];
        var report = await verifier.Audit(node.Ledger, (_, entry) => entries.Add(Text(entry.ToArray())));
        RequireEqual((rounds, 0, 0), (report.AppliedTransactions, report.Conflicts, report.Gaps));
        RequireEqual(
            UpTo(rounds).Select(round => $"sold {round}"), entries.Where(entry => entry.StartsWith("sold ", StringComparison.Ordinal)));
    }
}
