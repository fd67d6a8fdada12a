using System.Runtime.Serialization;
using Akka.Smr.Values.Hashes;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Outlines;
using Xunit;

namespace Akka.Smr.Tests.Fidelity;

/// <summary>Tests the comparison of two states whose types differ. Each pair is compared with either side as the leader.</summary>
[Trait("Category", "Slow")]
public sealed class StateOutlineTests : OutlineSamples
{
    [Fact]
    public void Common_members_are_compared_after_any_change_of_their_type()
    {
        Check(static (count, price) => new WithEnum(count, price, 9));
        Check(static (count, price) => new Renamed(count, price, 9));
        Check(static (count, price) => new Dropped(count, price));
        Check(static (count, price) => new Cached(count, price));
        Check(static (count, price) => new Validating(count, price, 9));
        Check(static (count, price) => new Retyped(count, price, "9"));
        Check(static (count, price) => new Initialized(count, price) { Code = 9 });
        Check(static (count, price) => new Computed(count, price, 9));

        void Check<T>(Func<int, int, T> line)
        {
            Line[] old = [new(1, 2, 9), new(3, 4, 9), new(5, 6, 9)];
            (T[] Lines, bool Differs)[] cases =
            [
                ([line(1, 2), line(3, 4), line(5, 6)], false),
                ([line(1, 2), line(3, 7), line(5, 6)], true),
                ([line(2, 1), line(4, 3), line(6, 5)], true),
                ([line(1, 4), line(3, 2), line(5, 6)], true),
            ];
            Assert.All(cases, one =>
            {
                Assert.Equal(one.Differs, Differ(old[1], one.Lines[1]));
                Assert.Equal(one.Differs, Differ(old, one.Lines.ToList()));
                Assert.Equal(one.Differs, Differ(old.Index().ToDictionary(), one.Lines.Index().Reverse().ToDictionary()));
            });
            Assert.False(Differ(old.ToHashSet(), cases[0].Lines.ToHashSet()));
            Assert.True(Differ(old.ToHashSet(), cases[2].Lines.ToHashSet()));
            Assert.True(Differ(old, Array.Empty<T>()));
            Assert.True(Differ(old[0], default(T)));
        }
    }

    [Fact]
    public void Values_must_stay_in_their_item_of_a_set() => Assert.True(
        Differ<HashSet<Line>, HashSet<Renamed>>([new(1, 2, 9), new(3, 4, 9)], [new(1, 4, 9), new(3, 2, 9)]));

    [Fact]
    public void Comparison_that_skips_a_kept_value_is_incomplete() => Assert.All(
        [
            Match<HashSet<Line>, HashSet<Dropped>>([new(1, 2, 9), new(3, 4, 9)], [new(1, 4), new(3, 2)]),
            Match(new Line(1, 2, 9), new Retyped(1, 2, "8")),
            Match<HashSet<Line>, HashSet<Completed>>([new(1, 2, 9)], [new(1, 2, 9) { Label = "from a handler" }]),
            Match(Tuple.Create(TimeSpan.MaxValue), Tuple.Create(TimeOnly.MaxValue)),
            Match(new Dictionary<int, int> { [1] = 2 }, new Dictionary<string, int> { ["7"] = 2 }),
            Match(new Tree(1, new(2, new(3, new(4), new(5)))), new Relinked(1, new(2, new(3, new(4), "6")))),
        ],
        static match => Assert.Equal(StateMatch.Incomplete, match));

    [Fact]
    public void Added_renamed_or_dropped_member_leaves_the_comparison_complete() => Assert.All(
        [
            Match(new Line(1, 2, 9), new Dropped(1, 2)), Match(new Line(1, 2, 9), new Renamed(1, 2, 9)),
            Match<HashSet<Line>, HashSet<TaxedLine>>([new(1, 2, 9)], [new(1, 2, 9)]),
        ],
        static match => Assert.Equal(StateMatch.Equal, match));

    [Fact]
    public void Values_of_a_dictionary_are_compared_although_its_keys_have_another_type()
    {
        Assert.False(Differ(new Dictionary<int, int> { [1] = 2 }, new Dictionary<string, int> { ["1"] = 2 }));
        Assert.True(Differ(new Dictionary<int, int> { [1] = 2 }, new Dictionary<string, int> { ["1"] = 3 }));
    }

    [Fact]
    public void Common_members_of_values_are_compared_although_keys_and_values_have_other_types()
    {
        Check(static old => old, static own => own);
        Check(static old => new SortedDictionary<int, Line>(old), static own => new SortedDictionary<string, Dropped>(own));
        Check(static old => new[] { KeyValuePair.Create(1, old) }, static own => new[] { KeyValuePair.Create("1", own) });

        void Check<TOld, TNew>(Func<Dictionary<int, Line>, TOld> before, Func<Dictionary<string, Dropped>, TNew> after)
        {
            var old = before(new() { [9] = new(1, 2, 9), [10] = new(3, 4, 9) });
            Assert.False(Differ(old, after(new() { ["10"] = new(3, 4), ["9"] = new(1, 2) })));
            Assert.True(Differ(old, after(new() { ["10"] = new(3, 5), ["9"] = new(1, 2) })));
        }
    }

    [Fact]
    public void Nodes_that_remain_reachable_are_compared_after_a_link_is_dropped_or_retyped()
    {
        Check<Chain>(static (x, y, z) => new(x, new(y, new(3, new(z)))));
        Check<Relinked>(static (x, y, z) => new(x, new(y, new(3, new(z), "7"), "6"), "5"));

        void Check<T>(Func<int, int, int, T> own)
        {
            var old = new Tree(1, new(2, new(3, new(4), new(7, new(8))), new(6)), new(5, new(9)));
            Assert.False(Differ(old, own(1, 2, 4)));
            Assert.All([own(0, 2, 4), own(1, 0, 4), own(1, 2, 0), own(1, 4, 2)], wrong => Assert.True(Differ(old, wrong)));
        }
    }

    [Fact]
    public void Tree_of_dictionaries_is_compared_although_its_keys_have_another_type()
    {
        Assert.False(Differ(Nest(1, leaf: 4), Nest("1", leaf: 4)));
        Assert.True(Differ(Nest(1, leaf: 4), Nest("1", leaf: 5)));

        static Folder<T> Nest<T>(T key, int leaf)
            where T : notnull =>
            Enumerable.Range(1, 4).Aggregate(new Folder<T>(leaf, []), (inner, size) => new(size, new() { [key] = inner }));
    }

    [Fact]
    public void First_node_of_a_narrowed_recursive_type_is_compared()
    {
        var split = new Split(1, new Split(2, new Split(3, new Split(4, new Cash(5)))));

        Assert.False(Differ<IPayment, Split>(split, split));
        Assert.True(Differ<IPayment, Split>(split, split with { Cents = 2 }));
    }

    [Fact]
    public void Members_of_a_newly_nullable_struct_are_compared_beside_nulls()
    {
        Tuple<(int, TimeSpan)>[] old = [new(default), new((1, TimeSpan.MaxValue))];

        Assert.False(Differ(old, Own(1)));
        Assert.True(Differ(old, Own(2)));

        static Tuple<(int, TimeSpan)?>[] Own(int count) => [new(null), new((count, TimeSpan.MaxValue))];
    }

    [Fact]
    public void State_with_too_many_paths_has_a_bounded_outline_and_is_still_compared()
    {
        Check(static value => Four(Four(Four(Four(Four(Four(Four(value))))))));

        static Tuple<T, T, T, T> Four<T>(T one) => new(one, one, one, one);

        void Check<T>(Func<int, T> state)
        {
            Assert.InRange(OutlineOf(state(1)).Length, 1, 17_000);
            Assert.Equal(StateMatch.Incomplete, Match((state(1), 1), (state(1), 1L)));
            Assert.True(Differ((state(1), 1), (state(2), 1L)));
            Assert.False(Differ(state(1), state(1)));
            Assert.True(Differ(state(1), state(2)));
        }
    }

    [Fact]
    public void Member_that_the_other_replica_does_not_know_must_be_unset()
    {
        Assert.True(Differ(new Line(1, 2, 9), new WithEnum(1, 2, 9, DayOfWeek.Friday)));
        Assert.True(Differ(new Line(1, 2, 9), new Validating(1, 2, 9) { Currency = "USD" }));
        Assert.True(Differ(new Line(1, 2, 9), new Computed(1, 2, 9) { Total = 3 }));
        Assert.False(Differ(new Line(1, 2, 9), Reread<Line, Completed>(new Line(1, 2, 9))));
    }

    [Fact]
    public void Added_member_must_be_unset_although_other_members_are_validated_when_read()
    {
        Assert.False(Differ(new Line(1, 2, 9), new Guarded(1, 2) { Code = 9 }));
        Assert.False(Differ(new Line(1, 2, 9), new Guarded(1, 2) { Code = 9, Fees = 1 }));
        Assert.True(Differ(new Line(1, 2, 9), new Guarded(1, 2) { Code = 9, Fees = 5 }));
    }

    [Fact]
    public void Added_member_may_be_filled_by_the_constructor_of_an_enclosing_object()
    {
        var old = new Order([new(1, 2, 9)]);

        Assert.False(Differ(old, new TaxedOrder([new(1, 2, 9)])));
        Assert.True(Differ(old, new TaxedOrder([new(1, 3, 9)])));
        Assert.True(Differ(old, new TaxedOrder([new(1, 2, 9, Discount: 1)])));
    }

    [Fact]
    public void Declaration_may_be_narrowed_to_the_subtype_of_its_values()
    {
        Assert.False(Differ<HashSet<Fee>, HashSet<LateFee>>([new LateFee(1, 2)], [new(1, 2)]));
        Assert.True(Differ<Fee, LateFee>(new LateFee(1, 2), new(1, 3)));
        Assert.True(Differ<Fee, Fee>(new LateFee(1, 0), new(1)));
        Assert.False(Differ<IPayment, Cash>(new Cash(1), new(1)));
        Assert.True(Differ<IPayment, Cash>(new Cash(1), new(2)));
    }

    [Fact]
    public void Unassigned_member_may_become_nullable()
    {
        Check(1);
        Check(1m);
        Check(true);
        Check(DayOfWeek.Friday);
        Check(TimeSpan.FromDays(1));
        Check(DateTime.UnixEpoch);
        Check(Guid.AllBitsSet);
        Assert.False(Differ(Tuple.Create((0, 0)), Tuple.Create(default((int, int)?))));

        void Check<T>(T value)
            where T : struct
        {
            Assert.False(Differ<(T, int)[], (T?, int)[]>([(default, 1), (value, 2)], [(null, 1), (value, 2)]));
            Assert.True(Differ<(T, int)[], (T?, int)[]>([(value, 1), (value, 2)], [(null, 1), (value, 2)]));
            Assert.False(Differ<(T, int), (T?, int)>((default, 1), (null, 1)));
            Assert.True(Differ<(T, int), (T?, int)>((value, 1), (null, 1)));
            Assert.True(Differ<(T?, int), (T?, long)>((default(T), 1), (null, 1)));
        }
    }

    [Fact]
    public void Replica_that_has_all_members_of_the_leader_compares_whole_items_keys_and_trees()
    {
        Check<HashSet<Line>, HashSet<Validating>>([new(1, 2, 9), new(3, 4, 9)], static (x, y) => [new(1, x, 9), new(3, y, 9)]);
        Check<Dictionary<Line, int>, Dictionary<Validating, int>>(
            new() { [new(1, 1, 1)] = 2, [new(3, 3, 3)] = 4 }, static (x, y) => new() { [new(1, 1, 1)] = x, [new(3, 3, 3)] = y });
        Check<Chain, Tree>(new(2, new(4)), static (x, y) => new(x, new(y), new(7)));

        void Check<TLeader, TOwn>(TLeader logged, Func<int, int, TOwn> own)
        {
            var (hashes, hasher) = (HasherOf<TLeader>().Of(logged), HasherOf<TOwn>());
            Assert.False(hasher.Differs(hashes, own(2, 4), out _));
            Assert.True(hasher.Differs(hashes, own(4, 2), out _));
        }
    }

    [Fact]
    public void Flags_are_compared_by_their_stored_names()
    {
        Assert.False(Differ(Rights.Read | Rights.Write, MoreRights.Read | MoreRights.Change));
        Assert.True(Differ(Rights.Read | Rights.Write, MoreRights.List | MoreRights.Read));
        Assert.False(Differ((Rights)8, MoreRights.Delete));
        Assert.True(Differ((Rights)16, MoreRights.Delete));
    }

    [Fact]
    public void Subtypes_are_compared_by_their_stored_names()
    {
        Assert.False(Differ<IPayment, IPayment>(new Cash(1), new Coins(1)));
        Assert.True(Differ<IPayment, IPayment>(new Cash(1), new Coins(2)));
        Assert.True(Differ<IPayment, IPayment>(new Cash(1), new Card(1)));
    }

    [Fact]
    public void Custom_serializer_may_rename_a_subtype_unless_the_former_one_still_exists()
    {
        var hasher = new FullFingerprint(json: null, isLossless: true);
        var (cash, card) = (Outline(new Cash(1)), Outline(new Card(1)));

        Assert.Equal(StateMatch.Different, hasher.Compare(cash, new Card(1)));
        Assert.False(new OutlineComparison(static _ => false).Differs(StateOutline.Decode(cash), StateOutline.Decode(card)));

        byte[] Outline(IPayment payment)
        {
            hasher.Of(payment, typeof(IPayment));
            return hasher.Outline().Bytes;
        }
    }

    [Fact]
    public void Every_level_of_a_recursive_type_is_compared()
    {
        var old = new Tree(1, new(2, new(3)), new(4));

        Assert.False(Differ(old, new NamedTree(1, new(2, new(3)), new(4))));
        Assert.True(Differ(old, new NamedTree(1, new(3, new(2)), new(4))));
        Assert.True(Differ(old, new NamedTree(1, new(4), new(2, new(3)))));
        Assert.False(Differ((old, 1), (new Chain(1, new(2, new(3))), 1)));
        Assert.True(Differ((old, 1), (new Chain(1, new(2, new(3))), 2)));
    }

    [Fact]
    public void Retyped_member_is_skipped_because_a_correct_program_may_convert_it_to_any_value()
    {
        var old = new Line(1, 2, 9);
        var (correct, faulty) = (Reread<Line, Padded>(old), new Retyped(1, 2, "009"));

        Assert.Equal(OutlineOf(correct), OutlineOf(faulty));
        Assert.False(Differ(old, correct));
    }

    [Fact]
    public void Decision_with_only_the_hashes_of_version_1_1_is_still_checked()
    {
        var (hasher, state) = (HasherOf<Line>(), new Line(1, 2, 9));
        var earlier = hasher.WithSample(default, state);

        Assert.Equal(default, hasher.Of(state).Sample);
        Assert.False(hasher.Differs(earlier, state, out _));
        Assert.True(hasher.Differs(earlier, state with { Code = 8 }, out _));
        Assert.False(hasher.Differs(default, state, out _));
    }

    [Fact]
    public void Stored_outline_never_changes() => Assert.Equal(
        "NfUHAIBJgmMAAMDJz0+/K+zKdMMBAIACAAB30kNJAACUSQAAwEgpmmiNpFwUm3Wrf7zffjGbrMQAAN5JDAAAAAAAtxdgAg==",
        OutlineOf(new Dictionary<Rights, Dropped[]> { [Rights.Read] = [new(1, 2), new(3, 4)] }));

    [Fact]
    public void Truncated_outline_is_refused() => Assert.Throws<SerializationException>(
        () => StateOutline.Decode(HasherOf<Line>().Of(new Line(1, 2, 9)).Outline.Span[..^1]));

    private bool Differ<TOld, TNew>(TOld before, TNew after)
    {
        var (old, changed) = (HasherOf<TOld>(), HasherOf<TNew>());
        var differs = changed.Differs(old.WithSample(old.Of(before), before), after, out _);
        Assert.Equal(differs, old.Differs(changed.Of(after), before, out _));
        return differs;
    }

    private StateMatch Match<TOld, TNew>(TOld logged, TNew own) => HasherOf<TNew>().Compare(HasherOf<TOld>().Of(logged), own, out _);

    private TNew Reread<TOld, TNew>(TOld state) => Load<TNew>(Retype<TOld, TNew>(Save(state, 4)));

    private string OutlineOf<T>(T state) => Convert.ToBase64String(HasherOf<T>().Of(state).Outline.Span);

    private StateHasher HasherOf<T>() => new(typeof(T), Sys.Serialization, new LossPolicy());
}
