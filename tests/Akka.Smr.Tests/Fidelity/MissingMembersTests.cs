using Akka.Smr.Values.Hashes;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Outlines;
using Xunit;

namespace Akka.Smr.Tests.Fidelity;

/// <summary>Tests which values of another node's state a node would lose.</summary>
public sealed class MissingMembersTests : OutlineSamples
{
    private const bool Certain = true;
    private const bool Possible = false;

    [Fact]
    public void Default_renamed_dropped_and_retyped_members_are_not_missing() => Assert.All(
        [
            LossOf<Line, Validating>(new(1, 2, 9)), LossOf<Line, WithEnum>(new(1, 2, 9)), LossOf<Line, Renamed>(new(1, 2, 9)),
            LossOf<Renamed, Line>(new(1, 2, 9)), LossOf<Dropped, Line>(new(1, 2, 9)), LossOf<Cached, Line>(new(1, 2, 9)),
            LossOf<Retyped, Line>(new(1, 2, 9)), LossOf<Tuple<string>, Tuple<Line>>(new(new(1, 2, 9))),
        ],
        static loss => Assert.Null(loss));

    [Fact]
    public void Filled_member_is_found_in_collections_and_recursive_types() => Assert.All(
        [
            LossOf<List<Line>, HashSet<WithEnum>>([new(1, 2, 9, DayOfWeek.Friday)]),
            LossOf<Dictionary<int, Line>, Dictionary<int, TaxedLine>>(new() { [1] = new(1, 2, 9, Tax: 3) }),
            LossOf<Tree, NamedTree>(new(1, new(2, new(3, new(4, Name: "deep"))))),
        ],
        static loss => Assert.Equal(Certain, loss));

    [Fact]
    public void Value_that_may_be_derived_or_come_from_an_earlier_format_is_a_possible_loss() => Assert.All(
        [
            LossOf<Line, Completed>(new(1, 2, 9) { Label = "9" }), LossOf<Order, TaxedOrder>(new([new(1, 2, 9)])),
            LossOf<Line, Validating>(new(1, 2, 9, IsActive: false)), LossOf<Line, WithEnum>(new(1, 2, 9, DayOfWeek.Sunday)),
        ],
        static loss => Assert.Equal(Possible, loss));

    [Fact]
    public void Subtype_is_found_by_its_stored_name()
    {
        Assert.Equal(Certain, LossOf<Old.Ticket, New.Ticket>(new New.Season(1, "ada")));
        Assert.Null(LossOf<Old.Ticket, New.Ticket>(new New.Season(1, null)));
        Assert.Null(LossOf<New.Ticket, New.Ticket>(new New.Season(1, "ada")));
        Assert.Null(LossOf<Fee, LateFee>(new(1, 2)));
    }

    [Fact]
    public void Skipped_member_of_a_message_is_found_even_if_it_is_unset_but_not_if_it_is_dropped()
    {
        var missing = new MissingMembers(typeof(Line), sample: null, Sys.Serialization);

        Assert.Equal("Tax", missing.FindIn(Retype<TaxedLine, Line>(Write(new TaxedLine(1, 2, 9), format: 4))));
        Assert.Null(missing.FindIn(Retype<Line, Dropped>(Write(new Line(1, 2, 9), format: 4))));
        Assert.Null(missing.FindIn(Retype<Line, TaxedLine>(Write(new Line(1, 2, 9), format: 4))));
    }

    [Fact]
    public void Possible_loss_is_asked_about_once_for_each_type_of_event_and_a_certain_one_only_once()
    {
        var (paths, one, other) = (new UsedPaths(), Write(new Cash(1), format: 4), Write(new Card(1), format: 4));
        paths.Add(HashesOf(new Validating(1, 2, 9, IsActive: false)), one);

        Assert.Null(paths.FindNew(HashesOf(new Validating(3, 4, 5)), other));
        Assert.Null(paths.FindNew(HashesOf(new Validating(3, 4, 5, IsActive: false)), one));
        Assert.NotNull(paths.FindNew(HashesOf(new Validating(3, 4, 5, IsActive: false)), other));
    }

    [Fact]
    public void Member_is_not_asked_about_a_path_that_a_logged_state_has_used()
    {
        var paths = new UsedPaths();
        paths.Add(HashesOf(new TaxedLine(1, 0, 0, Tax: 3)), []);

        var asked = paths.FindNew(HashesOf(new TaxedLine(1, 2, 0, Tax: 3)), [])!.Value.Hashes;

        Assert.False(new MissingMembers(typeof(Line), sample: null, Sys.Serialization).AreIn(asked, out _));
    }

    private bool? LossOf<TOwn, TOther>(TOther state) =>
        new MissingMembers(typeof(TOwn), sample: null, Sys.Serialization).AreIn(HashesOf(state), out var isCertain) ? isCertain : null;

    private StateHashes HashesOf<T>(T state) => new StateHasher(typeof(T), Sys.Serialization, new LossPolicy()).Of(state);

    private static class Old
    {
        public abstract record Ticket;

        public sealed record Season(int Year) : Ticket;
    }

    private static class New
    {
        public abstract record Ticket;

        public sealed record Season(int Year, string? Holder) : Ticket;
    }
}
