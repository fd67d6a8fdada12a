using System.Buffers.Binary;
using Akka.Smr.Model.Settings;
using Akka.Smr.Storage.PostgreSql;
using static System.FormattableString;

namespace Akka.Smr.Storage.Slots.Failover;

/// <summary>
/// The ids of the database's timelines. PostgreSQL's numbers do not suffice, because a standby that has missed a promotion repeats the
/// number of that one. So an id also has a <i>stamp</i>: the server's time when a node first saw the promotion. A row of the promoted
/// server keeps it. The timeline on which a group was created has no stamp. Later timelines have greater ids.
/// </summary>
internal static class Timelines
{
    // The stamp is the last 13 digits, in milliseconds since 1970.
    private const long Stamps = 10_000_000_000_000;

    // A promotion takes the next number, and skips only those that other standbys have used.
    private const int NextNumbers = 100;

    /// <summary>Returns the id without a stamp.</summary>
    public static long Of(long number) => number * Stamps;

    public static long NumberOf(long timeline) => timeline / Stamps;

    public static bool HasStamp(long timeline) => timeline % Stamps != 0;

    public static DateTimeOffset TimeOf(long timeline) => DateTimeOffset.FromUnixTimeMilliseconds(timeline % Stamps);

    /// <summary>Returns the id for a server that has none. It follows a known one with that number, whatever the clocks show.</summary>
    public static long Next(ServerState server, long known) =>
        Math.Max(server.Timeline + server.Time.ToUnixTimeMilliseconds(), NumberOf(known) == NumberOf(server.Timeline) ? known + 1 : 0);

    /// <summary>Returns the persistence id of the row in the snapshot store. All groups share that row.</summary>
    public static string RowIdOf(long timeline) => Invariant($"smr:=timeline:{NumberOf(timeline)}");

    /// <summary>
    /// Returns the ids of the rows that a server on a timeline must not keep. pg_upgrade, or the load of a dump, returns to a lower number
    /// with all rows, and later promotions would find the stamps of earlier ones.
    /// </summary>
    public static List<string> OtherRowIdsOf(long timeline) =>
    [
        .. from number in Enumerable.Range(1, (int)NumberOf(timeline) + NextNumbers)
           where number != NumberOf(timeline)
           select RowIdOf(Of(number)),
    ];

    /// <summary>Every transaction compares the row's bytes, so no serializer of the application may change them.</summary>
    public static SnapshotRow RowOf(long timeline)
    {
        var bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, timeline);
        return new SnapshotRow(RowIdOf(timeline), 1, TimeOf(timeline).UtcTicks, RowPayload.OfBytes(bytes));
    }

    public static long Read(SnapshotRow row) => BinaryPrimitives.ReadInt64BigEndian(row.Payload.Bytes);

    public static string Show(long timeline) =>
        Invariant($"timeline {NumberOf(timeline)}") + (HasStamp(timeline) ? $" of {Timestamps.Show(TimeOf(timeline))}" : "");
}
