using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>
/// Tests that time values mean the same on every member. The time zone is process-wide, so these tests do not run in parallel.
/// </summary>
[Hazard(66)]
[CollectionDefinition(nameof(PayloadTimeTests), DisableParallelization = true)]
[Collection(nameof(PayloadTimeTests))]
public sealed class PayloadTimeTests() : ActorSystemTest("akka.loglevel = WARNING")
{
    private static readonly DateTime Noon = new(2024, 7, 1, 12, 0, 0);

    [UnixTheory]
    [InlineData(1)]
    [InlineData(2)]
    public void Local_time_in_a_request_is_read_as_the_same_wall_clock_time_in_every_zone(byte form)
    {
        byte[] bytes = [];
        byte[] boxed = [];
        In("Europe/Berlin", () =>
        {
            bytes = Encode(new Booking("Kitchen", Local), PayloadUse.Request, (PayloadFormatVersion)form);
            boxed = Encode(new Visit(Local), PayloadUse.Request, (PayloadFormatVersion)form);
        });
        foreach (var zone in new[] { "Europe/Berlin", "America/New_York", "UTC" })
        {
            In(zone, () =>
            {
                var read = Assert.IsType<Booking>(UserPayload.Decode(Sys.Serialization, bytes));
                Assert.Equal((Noon, DateTimeKind.Unspecified), (read.At, read.At.Kind));
                Assert.Equal(Noon, Assert.IsType<Visit>(UserPayload.Decode(Sys.Serialization, boxed)).When);
            });
        }
    }

    [UnixTheory]
    [InlineData(1)]
    [InlineData(2)]
    public void All_other_times_are_the_same_in_every_time_zone(byte form)
    {
        var sent = new Times(
            Noon,
            DateTime.SpecifyKind(Noon, DateTimeKind.Utc),
            new DateTimeOffset(Noon, TimeSpan.FromHours(-3)),
            TimeOnly.FromDateTime(Noon),
            DateOnly.FromDateTime(Noon));
        byte[] bytes = [];
        In("Europe/Berlin", () => bytes = Encode(sent, PayloadUse.Request, (PayloadFormatVersion)form));
        In("America/New_York", () =>
        {
            var read = Assert.IsType<Times>(UserPayload.Decode(Sys.Serialization, bytes));
            Assert.Equal(sent, read);
            Assert.Equal(
                (DateTimeKind.Unspecified, DateTimeKind.Utc, TimeSpan.FromHours(-3)), (read.Hour.Kind, read.Utc.Kind, read.Offset.Offset));
        });
    }

    [LinuxFact]
    public void Local_time_in_a_reply_has_the_same_bytes_in_every_zone_and_is_local_to_its_reader()
    {
        byte[] inBerlin = [];
        In("Europe/Berlin", () => inBerlin = Encode(new Booking("Kitchen", Local), PayloadUse.Reply));
        In("America/New_York", () =>
        {
            var read = Assert.IsType<Booking>(UserPayload.Decode(Sys.Serialization, inBerlin));
            Assert.Equal((new DateTime(2024, 7, 1, 6, 0, 0), DateTimeKind.Local), (read.At, read.At.Kind));
            Assert.Equal(inBerlin, Encode(read, PayloadUse.Reply));
        });
    }

    private static DateTime Local => DateTime.SpecifyKind(Noon, DateTimeKind.Local);

    private byte[] Encode(object message, PayloadUse use, PayloadFormatVersion form = PayloadFormatVersion.Second) =>
        UserPayload.Encode(Sys.Serialization, message, use, form);

    private static void In(string zone, Action act)
    {
        var before = Environment.GetEnvironmentVariable("TZ");
        try
        {
            Environment.SetEnvironmentVariable("TZ", zone);
            TimeZoneInfo.ClearCachedData();
            Assert.Equal(zone, TimeZoneInfo.Local.Id);
            act();
        }
        finally
        {
            Environment.SetEnvironmentVariable("TZ", before);
            TimeZoneInfo.ClearCachedData();
        }
    }

    public sealed record Booking(string Room, DateTime At);

    public sealed record Visit(object? When);

    public sealed record Times(DateTime Hour, DateTime Utc, DateTimeOffset Offset, TimeOnly Time, DateOnly Date);
}
