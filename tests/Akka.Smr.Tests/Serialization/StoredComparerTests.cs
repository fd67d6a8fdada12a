using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Globalization;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Smr.Fidelity;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Json.Collections;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Tests that payloads keep the comparers of their collections.</summary>
public sealed class StoredComparerTests : ChangedTypesTest
{
    private static readonly StringComparer AnyCase = StringComparer.OrdinalIgnoreCase;
    private static readonly Dictionary<string, int> Prices = new(AnyCase) { ["Tea"] = 1, ["coffee"] = 2, ["Milk"] = 3 };

    [Theory]
    [InlineData((byte)PayloadUse.Request, false)]
    [InlineData((byte)PayloadUse.Reply, true)]
    [InlineData((byte)PayloadUse.State, false)]
    public void Each_kind_of_collection_keeps_its_comparer(byte use, bool isCompared)
    {
        StringComparer[] comparers = [AnyCase, new UpperCase()];
        var collections = comparers.SelectMany(static comparer => new object[]
        {
            Prices.ToDictionary(comparer), Prices.ToDictionary(comparer).AsReadOnly(), Prices.ToImmutableDictionary(comparer),
            Prices.ToImmutableSortedDictionary(comparer), Prices.ToFrozenDictionary(comparer),
            new SortedDictionary<string, int>(Prices, comparer), new SortedList<string, int>(Prices, comparer),
            new ConcurrentDictionary<string, int>(Prices, comparer), Prices.Keys.ToHashSet(comparer),
            Prices.Keys.ToImmutableHashSet(comparer), Prices.Keys.ToImmutableSortedSet(comparer), Prices.Keys.ToFrozenSet(comparer),
            new SortedSet<string>(Prices.Keys, comparer),
        });

        Assert.All(collections, sent =>
        {
            var read = Read(Encode(sent, (PayloadUse)use, isCompared));
            Assert.Null(StateComparison.Find(sent, read));
            Assert.True(read is ICollection<string> set ? set.Contains("TEA") : ((IDictionary<string, int>)read!).ContainsKey("TEA"));
        });
    }

    [Fact]
    public void Each_collection_of_an_event_gets_its_own_comparer()
    {
        var sent = new Menu(new string('x', 10_000), Prices, new(Prices), new(Prices.Keys, StringComparer.Ordinal));

        var read = (Menu)UserPayload.Decode(Sys.Serialization, Encode(sent, PayloadUse.Request, isCompared: true))!;

        Assert.Equal((true, false), (read.Loose.ContainsKey("TEA"), read.Exact.ContainsKey("TEA")));
        Assert.Same(StringComparer.Ordinal, read.Names.Comparer);
    }

    [Fact]
    public void Comparison_form_does_not_depend_on_the_comparer()
    {
        Assert.Equal(FormOf(new Dictionary<string, int>(Prices)), FormOf(Prices));
        Assert.Equal(FormOf(Prices.ToImmutableDictionary()), FormOf(Prices.ToImmutableDictionary(AnyCase)));
        Assert.Equal(FormOf(Prices.ToImmutableDictionary()), FormOf(Prices.ToImmutableDictionary(new UpperCase())));

        byte[] FormOf(object reply) => ComparisonForm.Of(Encode(reply, PayloadUse.Reply, isCompared: true).AsSpan()).ToArray();
    }

    [Fact]
    public void Culture_with_options_and_comparer_of_other_keys_are_kept_in_empty_collections()
    {
        var culture = StringComparer.Create(CultureInfo.InvariantCulture, CompareOptions.IgnoreSymbols);
        var descending = ImmutableSortedSet.Create<int>(new Descending());

        Assert.Equal(culture, Load<SortedSet<string>>(Save(new SortedSet<string>(culture), 4)).Comparer);
        Assert.Equal([2, 1], Load<ImmutableSortedSet<int>>(Save(descending, 4)).Union([1, 2]).ToList());
    }

    [Fact]
    public void Value_comparer_is_kept_or_refused_and_that_of_an_untyped_dictionary_is_refused()
    {
        Assert.All<IEqualityComparer<string>>([AnyCase, EqualityComparer<string>.Default], keys =>
        {
            var sent = ImmutableDictionary.Create<string, string>(keys, new UpperCase()).Add("a", "b");
            var read = (ImmutableDictionary<string, string>)Read(Encode(sent, PayloadUse.Reply, isCompared: true))!;
            Assert.Equal((sent.ContainsKey("A"), true), (read.ContainsKey("A"), read.ContainsValue("B")));
        });
        Assert.All<object>(
            [
                ImmutableDictionary.Create<int, int>(null, EqualityComparer<int>.Create(static (_, _) => true)),
                new System.Collections.Hashtable(AnyCase),
            ],
            lossy => Assert.Throws<LossyStateException>(() => Encode(lossy, PayloadUse.Reply)));
    }

    [Fact]
    public void Reader_of_the_second_format_skips_the_marks()
    {
        var bytes = Write(new Menu("", Prices.ToDictionary(new UpperCase()), new(new UpperCase()), new(["a"], new UpperCase())), 4);

        using var earlier = PayloadSession.Enter(new() { ReadsAsEarlier = true });
        var read = (Menu)Read(bytes)!;

        Assert.Equal((3, 0, "a", false), (read.Loose.Count, read.Exact.Count, read.Names.Single(), read.Loose.ContainsKey("TEA")));
    }

    [Fact]
    public void Comparer_with_fields_is_refused_unless_it_is_tolerated_or_the_type_applies_it()
    {
        var (menu, losses) = (new Menu("", Prices, [], new(["a"], Ranking.Order)), new List<StateLoss>());

        var refusal = Assert.Throws<LossyStateException>(() => Encode(menu, PayloadUse.Request));
        Encode(menu, PayloadUse.Request, guard: new LossGuard(ComparisonRule.Request, losses.Add) { IsTolerant = true });
        Encode(new Ranking(menu.Names), PayloadUse.Request);

        Assert.StartsWith("Menu.Names loses its comparer", refusal.Message, StringComparison.Ordinal);
        Assert.Equal("Menu.Names", Assert.Single(losses).Member);
    }

    [Fact]
    public void Comparer_must_exist_fit_and_be_allowed()
    {
        var bytes = Write(new SortedSet<int>([1], new Descending()), 4);

        Assert.Throws<SerializationException>(() => Read(WithComparer(bytes, "Missing")));
        Assert.Throws<SerializationException>(() => Read(WithComparer(bytes, nameof(UpperCase))));
        var restriction = new AllowedTypes([], []).Restrict();
        using var rules = PayloadSession.Enter(RulesFor.ReadingFromClient(restriction));
        Assert.Throws<UnknownMemberException>(() => Read(bytes));
        Assert.Contains(nameof(Descending), restriction.Violation, StringComparison.Ordinal);
    }

    [Fact]
    public void Private_field_of_a_reply_is_refused_if_a_lookup_needs_it_and_is_logged_otherwise()
    {
        var (granted, cached) = (new Rights(), new Rights());
        granted.Grant("read");
        cached.LengthOf("read");

        var refusal = Assert.Throws<LossyStateException>(() => Encode(granted, PayloadUse.Reply));

        Assert.Contains("Allows() reads it", refusal.Message, StringComparison.Ordinal);
        Assert.StartsWith("Rights._lengths", Assert.Single(WarningsOf(() => Encode(cached, PayloadUse.Reply))), StringComparison.Ordinal);
    }

    [Fact]
    public void Unknown_comparer_is_tolerated_by_a_client_but_never_in_a_logged_command()
    {
        using var node = ActorSystem.Create("tolerant", "akka.loglevel = OFF\nakka.smr.group.lossy-state = warn");
        var unknown = WithComparer(Write(new SortedSet<int>([1], new Descending()), 4), "Missing");
        var replica = new CommandReader(new HandlerTable(), node.Serialization, failureClassifier: null!);

        var stop = Assert.Throws<UnknownCommandException>(() => replica.ReadVetted(unknown, out _));

        Assert.Contains("cannot be rebuilt", stop.Message, StringComparison.Ordinal);
        Assert.Single((SortedSet<int>)UserPayload.Decode(node.Serialization, unknown)!);
    }

    private static byte[] WithComparer(byte[] bytes, string name)
    {
        var id = new ComparerMarks(new UserTypeNames(null)).IdOf(new Descending())!;
        var other = id.Replace(nameof(Descending), name, StringComparison.Ordinal);
        return Replace(bytes, ComparerMarks.Join(id, null)!, ComparerMarks.Join(other, null)!);
    }

    private byte[] Encode(object message, PayloadUse use, bool isCompared = false, LossGuard? guard = null)
    {
        var check = guard ?? LossGuard.ForReplies(isTolerant: false);
        var rules = RulesFor.Payload(use, PayloadFormatVersion.Fourth) with { IsCompared = isCompared, Check = check };
        return UserPayload.Encode(Sys.Serialization, message, rules);
    }

    public sealed record Menu(string Title, IReadOnlyDictionary<string, int> Loose, Dictionary<string, int> Exact, SortedSet<string> Names);

    private sealed class Ranking(SortedSet<string> names)
    {
        public static IComparer<string> Order { get; } = Comparer<string>.Create(static (x, y) => x.Length - y.Length);

        public SortedSet<string> Names { get; } = new(names, Order);
    }

    private sealed class Rights
    {
        private readonly HashSet<string> _granted = [];
        private readonly Dictionary<string, int> _lengths = [];

        public void Grant(string right) => _granted.Add(right);

        public bool Allows(string right) => _granted.Contains(right);

        public int LengthOf(string right) => _lengths.TryGetValue(right, out var known) ? known : _lengths[right] = right.Length;
    }

    private sealed class Descending : IComparer<int>
    {
        public int Compare(int x, int y) => y.CompareTo(x);
    }

    private sealed class UpperCase : StringComparer
    {
        public override int Compare(string? x, string? y) => AnyCase.Compare(x, y);

        public override bool Equals(string? x, string? y) => AnyCase.Equals(x, y);

        public override int GetHashCode(string obj) => AnyCase.GetHashCode(obj);
    }
}
