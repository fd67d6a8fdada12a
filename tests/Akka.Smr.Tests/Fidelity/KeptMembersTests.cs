using Akka.Smr.Values.Code;
using Xunit;

namespace Akka.Smr.Tests.Fidelity;

public sealed class KeptMembersTests : ActorSystemTest
{
    [Fact]
    public void New_member_is_missing_although_another_type_has_its_name() =>
        Assert.Equal(["Note"], Missing(typeof(Before.Book), typeof(Before.Booking)));

    [Fact]
    public void Member_that_the_command_or_the_state_has_is_not_missing()
    {
        Assert.Empty(Missing(typeof(After.Book), typeof(Before.Booking)));
        Assert.Empty(Missing(typeof(Before.Book), typeof(After.Booking)));
    }

    private IReadOnlyList<string> Missing(Type command, Type state) => new KeptMembers(state, Sys.Serialization)
        .MissingOf(new KeptMembers(typeof(After.Booking), Sys.Serialization).Of(typeof(After.Book)), command);

    public sealed record Guest(string? Note);

    public static class Before
    {
        public sealed record Book(int Seats);

        public sealed record Booking(int Seats, Guest Guest);
    }

    public static class After
    {
        public sealed record Book(int Seats, string? Note = null);

        public sealed record Booking(int Seats, Guest Guest, string? Note = null);
    }
}
