using Akka.Actor;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.PostgreSql;

namespace Akka.Smr.Storage.Slots;

/// <summary>
/// Checks that a journal's table refuses a second event with the same persistence id and sequence number. Claims rely on that, and so do
/// the records of a member whose former holder writes late. A failed write leaves a gap in the table's ordering, so a second event records
/// that the table has passed, and the check is not repeated.
/// </summary>
internal sealed class UniqueKeyCheck(GroupSettings settings) : StorageProcedure(settings)
{
    private const long Passed = 2;

    private bool _isMissing;

    // Where groups have different tables, only an id of this group reaches the table of its records.
    private string Id { get; } = PostgreSqlStorage.Of(Context.System).Journal(settings.JournalPluginId) is { MayUseOwnTable: true }
        ? $"smr:{settings.Name}:=unique-key"
        : "smr:=unique-key";

    public static Props Props(GroupSettings settings) => Actor.Props.Create(() => new UniqueKeyCheck(settings));

    protected override ILocalMessage ResultOf(string? failure) => new Completed(Settings.JournalPluginId, Id, _isMissing, failure);

    protected override IEnumerable<Action> Steps()
    {
        var bytes = StorageEnvelope.Write(new SnapshotPiece(new byte[1]));
        yield return ReadHighest(Id);
        if (Highest == 0)
        {
            yield return TryAppend(Id, 1, bytes);
            yield return ReadHighest(Id);
        }

        if (Highest == 1)
        {
            yield return TryAppend(Id, 1, bytes);
            _isMissing = AppendFailure is null;
            if (_isMissing)
                yield break;
            if (!IsDuplicate(AppendFailure!))
                throw new IOException(AppendFailure);
            yield return TryAppend(Id, Passed, bytes);
            yield return ReadHighest(Id);
        }

        if (Highest < Passed)
            throw new IOException(AppendFailure ?? "it does not return an event that it has acknowledged");
    }

    /// <summary>Npgsql's messages have the SQLSTATE in every language. The second text is the simulated journal's.</summary>
    private static bool IsDuplicate(string failure) =>
        failure.Contains("23505", StringComparison.Ordinal) || failure.Contains("already exists", StringComparison.Ordinal);

    /// <summary>The result for one journal.</summary>
    internal sealed record Completed(string Journal, string Id, bool IsKeyMissing, string? Failure) : ILocalMessage;
}
