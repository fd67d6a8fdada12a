using Akka.Actor;
using Akka.Smr.Tests.Serialization;
using Akka.Smr.Values.Hashes;
using Akka.Smr.Values.Losses;
using Newtonsoft.Json;
using Newtonsoft.Json.Converters;
using Xunit;

namespace Akka.Smr.Tests.Fidelity;

/// <summary>
/// Shows why some content is not hashed: with deterministic handlers, a replica that has read a snapshot differs in it from one that has
/// not. A handler can copy such a value into any other member, so no declaration rules the difference out.
/// </summary>
[Trait("Category", "Slow")]
public sealed class UnhashedContentTests() : ChangedTypesTest("""
    akka.actor.provider = remote
    akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
    """)
{
    [Fact]
    public void Restored_replica_may_differ_in_the_notation_of_values()
    {
        var order = new Order(null) { Tags = null, At = new DateTime(2020, 1, 1, 0, 0, 0, DateTimeKind.Utc), Discount = 0.00m };
        HashSet<int> reused = [1, 2, 3];
        reused.Remove(1);

        AssertDiffersWhenRestored(order, static one => one.Tags is null);
        AssertDiffersWhenRestored(order, static one => one.At.Kind);
        AssertDiffersWhenRestored(order, static one => one.Discount.Scale);
        AssertDiffersWhenRestored(reused, static set => set.Add(4) ? string.Join(' ', set) : "");
    }

    [Fact]
    public void Only_earlier_formats_change_anchors_and_messages()
    {
        Check(Sys.ActorSelection("/user/*"), static selection => selection.Anchor);
        Check<Exception>(new DeclinedException(5), static exception => exception.Message);

        void Check<T>(T value, Func<T, object> observe)
        {
            var earlier = Load<Holder<T>>(Save(new Holder<T>(value), 3)).Value;
            Assert.Equal(observe(value), observe(Load<Holder<T>>(Save(new Holder<T>(value), 4)).Value));
            Assert.NotEqual(observe(value), observe(earlier));
            Assert.False(Differs(value, earlier));
        }
    }

    [Fact]
    public void Restored_replica_may_differ_in_addresses()
    {
        AssertDiffersWhenRestored(TestActor.Path, static path => path.Address);

        // A ref that was logged without remoting is local on every node, so it gets each node's own address.
        var own = ((ExtendedActorSystem)Sys).Provider.DefaultAddress;
        var logged = Replace(Save(new Holder<IActorRef>(TestActor), 4), $"{own}", $"{TestActor.Path.Address}");
        Assert.Contains($"{own}", Json(Save(Load<Holder<IActorRef>>(logged), 4)), StringComparison.Ordinal);
    }

    [Fact]
    public void Deployment_may_replace_a_comparer_with_an_equivalent_class()
    {
        var old = new Ranking([1, 2]);
        var deployed = Load<NewRanking>(Retype<Ranking, NewRanking>(Save(old, 4)));

        Assert.Equal(old.Scores.ToList(), deployed.Scores.ToList());
        Assert.NotEqual(old.Scores.Comparer.GetType(), deployed.Scores.Comparer.GetType());
        Assert.False(Differs(old, deployed));
    }

    [Fact]
    public void Path_of_a_selection_and_class_of_an_exception_are_compared()
    {
        Assert.True(Differs(Sys.ActorSelection("/user/a/*"), Sys.ActorSelection("/user/b/*")));
        Assert.False(Differs(new ActorSelection(TestActor, "*"), Sys.ActorSelection($"{TestActor.Path}/*")));
        Assert.True(Differs<Exception, Exception>(new TimeoutException(), new FormatException()));
        Assert.True(Differs<Exception?, Exception?>(null, new FormatException()));
    }

    private void AssertDiffersWhenRestored<T>(T value, Func<T, object> observe)
    {
        var restored = Load<Holder<T>>(Save(new Holder<T>(value), 4)).Value;

        Assert.Null(StateComparison.FirstLoss(value, restored));
        Assert.NotEqual(observe(value), observe(restored));
        Assert.False(Differs(value, restored));
    }

    private bool Differs<TOld, TNew>(TOld one, TNew other) =>
        HasherOf<TNew>().Differs(HasherOf<TOld>().Of(new Holder<TOld>(one)), new Holder<TNew>(other), out _);

    private StateHasher HasherOf<T>() => new(typeof(Holder<T>), Sys.Serialization, new LossPolicy());

    private sealed record Holder<T>(T Value);

    private sealed record Order(string[]? Tags)
    {
        public string[]? Tags { get; init; } = Tags ?? [];

        [JsonConverter(typeof(DayConverter))]
        public DateTime At { get; init; }

        [JsonProperty(DefaultValueHandling = DefaultValueHandling.Ignore)]
        public decimal Discount { get; init; }
    }

    private sealed class DayConverter : IsoDateTimeConverter
    {
        public DayConverter() => DateTimeFormat = "yyyy-MM-dd";
    }

    private sealed class DeclinedException(int code) : Exception($"Declined with code {code}.");

    private sealed record Ranking(SortedSet<int> Scores)
    {
        public SortedSet<int> Scores { get; } = new(Scores, Comparer<int>.Create(static (x, y) => y.CompareTo(x)));
    }

    private sealed record NewRanking(SortedSet<int> Scores)
    {
        public SortedSet<int> Scores { get; } = new(Scores, new Descending());
    }

    private sealed class Descending : IComparer<int>
    {
        public int Compare(int x, int y) => y.CompareTo(x);
    }
}
