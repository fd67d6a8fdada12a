using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.StateMachines;
using Newtonsoft.Json;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Deployments;

/// <summary>Tests comparers in a group whose settings change, or which restricts types or uses converters.</summary>
public sealed class ComparerTests
{
    private static readonly Props Code = Props.Create<Registry>();

    [Fact]
    public void Replay_keeps_each_outcome_after_the_tolerance_has_changed() => Run("", (world, group) =>
    {
        Assert.False(group.Await(group.Client("n1").Execute<object>(new Rank())).IsDone);
        Restart("warn");
        Assert.True(group.Await(group.Client("n1").Execute<object>(new Rank())).IsDone);
        Restart("auto");

        Assert.All(group.Group.Members, node => Assert.Equal(2, group.LocalFunds(node)));

        void Restart(string value)
        {
            foreach (var node in group.Group.Members)
            {
                world.RunFor(TimeSpan.FromSeconds(2));
                world[node].Reconfigure($"akka.smr.group.lossy-state = {value}");
                group.Redeploy(Code, node);
                group.LocalFunds(node);
            }
        }
    });

    [Fact]
    public void Restricted_types_allow_a_comparer_from_the_assembly_of_the_messages() => Run(
        "akka.smr.restrict-payload-types = on",
        static (_, group) => Assert.True(group.Group.Ask<bool>("n1", new Register(new(["a"], new AnyCase())), Deployment.Soon)));

    [Fact]
    public void Converter_that_reads_tokens_sees_only_the_items() => Run(
        "", static (_, group) => Assert.Equal(1, group.Group.Ask<int>("n1", new Converted(new(["a"], new AnyCase())), Deployment.Soon)));

    [Fact]
    public void Comparer_passes_through_a_timer_an_effect_its_reply_and_snapshots() => SimulatedWorld.Run(1, static world =>
    {
        var group = new SimulatedGroup(world, "names", Code, ["n1"], Config.Empty) { Effects = Props.Create<Worker>() };
        group.Start();
        group.Ask<bool>("n1", new Register(new(["a"], new AnyCase())), Deployment.Soon);

        foreach (var isStored in new[] { false, true })
        {
            world.RunUntil(Smr.Get(world["n1"].System).Client(group.Name).TakeSnapshot(), Deployment.Soon);
            world["n1"].Kill();
            group.Start("n1");
            Assert.Equal(isStored, group.Ask<bool>("n1", "A", Deployment.Soon));
            world.RunFor(TimeSpan.FromSeconds(40));
        }
    });

    private static void Run(string config, Action<SimulatedWorld, Deployment> test) => SimulatedWorld.Run(1, world =>
    {
        var group = new Deployment(world, config);
        foreach (var node in group.Group.Members)
            group.Group.Start(node, Code);
        group.LocalFunds("n1");
        test(world, group);
    });

    public sealed record Rank(bool IsTimer = false);

    public sealed record Register(HashSet<string> Names);

    public sealed record Verify(HashSet<string> Names);

    public sealed record Verified(HashSet<string> Names);

    public sealed record Converted([property: JsonConverter(typeof(TokenConverter))] HashSet<string> Names);

    public sealed record Saved(long Rankings, HashSet<string> Names);

    public sealed class Registry : StateMachineActor
    {
        private Saved _state = new(0, []);

        public Registry()
        {
            Command<Rank>(rank =>
            {
                var ranking = new SortedSet<int>([1, 2], Comparer<int>.Create(static (x, y) => y - x));
                _state = _state with { Rankings = _state.Rankings + 1 };
                Publish(ranking);
                if (!rank.IsTimer)
                    Timers.StartSingleTimer("rank", new Rank(IsTimer: true), TimeSpan.FromMilliseconds(100));
                return ranking;
            });
            Command<Register>(register =>
            {
                Timers.StartSingleTimer("verify", new Verify(register.Names), TimeSpan.FromSeconds(30));
                return register.Names.Contains("A");
            });
            Command<Verify>(verify =>
            {
                Effects.Run(verify);
                return true;
            });
            Command<Verified>(verified => _state = _state with { Names = verified.Names });
            Command<EffectGivenUp>(static _ => false);
            Command<Converted>(static converted => converted.Names.Count);
            Query<string>(name => _state.Names.Contains(name));
            Query<GetFunds>(_ => _state.Rankings);
            Snapshot(() => _state, saved => _state = saved);
        }
    }

    public sealed class Worker : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is EffectCall { Message: Verify verify })
                Sender.Tell(new Verified(verify.Names));
        }
    }

    private sealed class AnyCase : IEqualityComparer<string>
    {
        public bool Equals(string? x, string? y) => StringComparer.OrdinalIgnoreCase.Equals(x, y);

        public int GetHashCode(string text) => text.Length;
    }

    private sealed class TokenConverter : JsonConverter
    {
        public override bool CanConvert(Type objectType) => true;

        public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer) => serializer.Serialize(writer, value);

        public override object ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer)
        {
            var names = new HashSet<string>(new AnyCase());
            while (reader.Read() && reader.TokenType != JsonToken.EndArray)
                names.Add((string)reader.Value!);
            return names;
        }
    }
}
