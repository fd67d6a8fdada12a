using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.TestKit.Clusters;

namespace Akka.Smr.Product.Simulation.Workloads.Regions;

/// <summary>
/// Sends commands, queries and transactions to which the first deployment adds a property. It also replaces their event. Every answer must
/// have the price that its sender's code computes, and only a request that fills the property may be rejected as not yet handled.
/// </summary>
internal sealed class FareWorkload(IRun run) : IWorkload
{
    private const string Region = "fares";

    private static readonly SimulatedRelease Next =
        new SimulatedRelease(Props.Create<NextShow>()).WithChangedType<Sell, NextSell>().WithChangedType<Quote, NextQuote>();

    private readonly SeededRandom _random = run.World.RandomOf(Region);
    private readonly Dictionary<Host, (IActorRef Region, bool IsNew)> _nodes = [];

    public IReadOnlyList<Part> Parts { get; } = [new Part(Region, IsRegion: true)];

    public long Acknowledged { get; private set; }

    public ActorSystemSetup? Setup(Host host) => host.Release > 0 ? ChangedTypeBinder.SetupFor(Next) : null;

    public void Start(Host host)
    {
        var aggregate = host.Release > 0 ? Next.StateMachine : Props.Create<Show>();
        var region = host.IsClient ? host.Smr.StartAggregatesProxy(Region) : host.Smr.StartAggregates(Region, aggregate);
        _nodes[host] = (region, host.Release > 0);
    }

    public void Tick()
    {
        // A deployment lasts only a few ticks, so every node sends every kind of request.
        foreach (var host in run.Hosts.Where(host => host.IsRunning && host.Site == run.Primary))
        {
            foreach (var kind in Enum.GetValues<RequestKind>())
                _ = Send(host, kind, isReduced: _nodes[host].IsNew && _random.Chance(0.7));
        }
    }

    public Task<bool> Probe(Host host) => Send(host, RequestKind.Command, isReduced: _nodes[host].IsNew && run.Release > 0);

    public void Verify()
    {
    }

    private static int PriceOf(bool isReduced) => isReduced ? 20 : 40;

    private async Task<bool> Send(Host host, RequestKind kind, bool isReduced)
    {
        var (price, rejection) = await Ask(host, kind, isReduced);
        if (price is not null && price != PriceOf(isReduced))
            run.Fail("lost property", $"A {kind} through {host} with IsReduced = {isReduced} has the price {price}.");
        if (rejection == SmrRejection.NotHandled || (rejection == SmrRejection.NotYetHandled && !isReduced))
            run.Fail("needless rejection", $"A {kind} through {host} with IsReduced = {isReduced} is {rejection}.");
        if (isReduced && (price is not null || rejection == SmrRejection.NotYetHandled))
            run.Count($"new property in a {kind}: {(price is null ? "rejected" : "served")}");
        Acknowledged += price is null ? 0 : 1;
        return price is not null;
    }

    private async Task<(int? Price, SmrRejection? Rejection)> Ask(Host host, RequestKind kind, bool isReduced)
    {
        var (region, isNew) = _nodes[host];
        var id = $"show-{_random.Next(50)}";
        object sell = isNew ? new NextSell(1, isReduced) : new Sell(1);
        if (kind == RequestKind.Transaction)
        {
            var result = await host.Smr.Transaction().Execute(Region, id, sell).Execute(Region, $"late-{id}", sell).Commit();
            if (result.Outcome == SmrOutcome.Done)
                return (result.Replies.Cast<int>().Max(), null);
            return (null, result.Outcome == SmrOutcome.Rejected ? result.Rejection : null);
        }

        // The sender's own replica would answer with the sender's code, so only a node without one can meet other code.
        var message = kind == RequestKind.Command ? sell : isNew ? new NextQuote(isReduced) : new Quote();
        try
        {
            return (await region.AskWithoutTimeout<int>(host.System, new ShardingEnvelope(id, message)), null);
        }
        catch (AkkaException failure)
        {
            return (null, (failure as SmrRejectedException)?.Reason);
        }
    }

    private enum RequestKind { Command, Query, Transaction }

    internal sealed record Sell(int Seats);

    internal sealed record NextSell(int Seats, bool IsReduced = false, string Channel = "web");

    internal sealed record Quote;

    internal sealed record NextQuote(bool IsReduced = false);

    internal sealed record Sold(int Price);

    internal sealed record TicketSold(int Price, string Channel);

    internal sealed record Takings(int Sum = 0);

    private sealed class Show : Aggregate<Takings>
    {
        public Show()
            : base(new Takings())
        {
            Command<Sell>((_, _) => Persist(new Sold(PriceOf(isReduced: false))).Reply(PriceOf(isReduced: false)));
            Event<Sold>(static (takings, sold) => new Takings(takings.Sum + sold.Price));
            Query<Quote>(static _ => PriceOf(isReduced: false));
        }
    }

    private sealed class NextShow : Aggregate<Takings>
    {
        public NextShow()
            : base(new Takings())
        {
            Command<NextSell>((_, sell) => Persist(new TicketSold(PriceOf(sell.IsReduced), sell.Channel)).Reply(PriceOf(sell.IsReduced)));
            Event<TicketSold>(static (takings, sold) => new Takings(takings.Sum + sold.Price));
            Event<Sold>(static (takings, sold) => new Takings(takings.Sum + sold.Price));
            Query<NextQuote>(static (_, quote) => PriceOf(quote.IsReduced));
        }
    }
}
