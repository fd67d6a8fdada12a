using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Newtonsoft.Json;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>A stored value that the deployed code cannot read fails the requests for its aggregate, and nothing else.</summary>
[Trait("Clock", "Virtual")]
public sealed class DormantValueTests
{
    private const string Named = "The state of the aggregate \"dormant\" is unreadable";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    [Theory]
    [InlineData("memory")]
    [InlineData("disk")]
    public void Requests_scans_and_timers_of_an_unreadable_aggregate_stop_no_replica(string state) => SimulatedWorld.Run(1, world =>
    {
        StrictConverter.IsStrict = false;
        var customers = new WalletRegion(
            world, $"state = {state}, awake-aggregates = 1, past-states = 5 m", aggregate: Props.Create<Customer>());
        var (region, smr) = (customers.Region, Smr.Get(world["n1"].System));
        region.Ask<string>("dormant", new Call("0123", TimerSeconds: 20));
        region.Ask<string>("active", new Call("+49123"));
        world.RunFor(TimeSpan.FromSeconds(2));
        var shard = smr.Client("orders.1");

        StrictConverter.IsStrict = true;

        object[] requests =
        [
            new GetPhone(), new SmrQuery(new GetPhone(), ReadConsistency.Local), new InspectAggregate(), new Call("+1"),
            new SmrCommand(new Call("+1"), "session", 1), new SmrKeyedCommand(new Call("+1"), "key"),
        ];
        foreach (var request in requests)
            Assert.Contains(
                Named, ((Exception)customers.Await(customers.Send("dormant", request, "n2"))).Message, StringComparison.Ordinal);
        var both = smr.Transaction().Execute("orders", "active", new Call("+2")).Execute("orders", "dormant", new Call("+2"));
        Assert.Contains(Named, world.RunUntil(both.Commit(), Timeout).Detail, StringComparison.Ordinal);

        // The locks of a transaction whose caller has died wait for this answer of its home.
        var resolved = world.RunUntil(shard.Execute<TransactionReply>(new ResolveAttempt("dormant") { Attempt = new(1, 1) }), Timeout);
        Assert.Equal(ReplyStatus.Aborted, resolved.Value?.Status);
        Assert.True(world.RunUntil(shard.Query<long>(new CountOrphanedEffects()), Timeout).IsDone);

        var stamp = world.RunUntil(smr.CurrentStamp("orders"), Timeout).Value;
        Assert.Equal([("active", true), ("dormant", false)], world.RunUntil(Scan(smr, stamp), Timeout).Order());

        world.RunFor(TimeSpan.FromSeconds(20));
        Assert.Contains(Named, region.StatusOf(1, customers.Leader).ScheduledWorkFault, StringComparison.Ordinal);
        Assert.Equal("+49456", region.Ask<string>("active", new Call("+49456")));
        customers.AssertHealthy();

        StrictConverter.IsStrict = false;
        Assert.Equal("0123", region.Ask<string>("dormant", new GetPhone()));
    });

    private static async Task<List<(string Id, bool IsRead)>> Scan(Smr smr, long stamp)
    {
        List<(string, bool)> found = [];
        await foreach (var one in smr.ReadAllAt<string>(stamp, "orders", new GetPhone()).ConfigureAwait(false))
            found.Add((one.Id, one.Refusal is null));
        return found;
    }

    internal sealed record Call(string Number, int TimerSeconds = 0);

    internal sealed record Called(string Number);

    internal sealed record GetPhone;

    internal sealed record Contact([property: JsonConverter(typeof(StrictConverter))] string? Phone);

    internal sealed class StrictConverter : JsonConverter<string>
    {
        public static bool IsStrict { get; set; }

        public override void WriteJson(JsonWriter writer, string? value, JsonSerializer serializer) => writer.WriteValue(value);

        public override string? ReadJson(
            JsonReader reader, Type objectType, string? existingValue, bool hasExistingValue, JsonSerializer serializer) =>
            IsStrict && reader.Value is string text && !text.StartsWith('+')
                ? throw new FormatException("No country code.")
                : (string?)reader.Value;
    }

    internal sealed class Customer : Aggregate<Contact>
    {
        public Customer()
        {
            Command<Call>((_, call) =>
            {
                if (call.TimerSeconds > 0)
                {
                    Timers.StartSingleTimer("again", new Call(call.Number), TimeSpan.FromSeconds(call.TimerSeconds));
                    Effects.Run(new GetPhone());
                }

                return Persist(new Called(call.Number)).Reply(call.Number);
            });
            Command<EffectGivenUp>((_, _) => Reply(null));
            Event<Called>(static (_, called) => new Contact(called.Number));
            Query<GetPhone>(static contact => contact.Phone);
        }
    }
}
