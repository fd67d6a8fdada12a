using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Akka.Actor;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Backups.Stores;
using Akka.Smr.Runtime;

namespace Akka.Smr.Protocol.Backups;

/// <summary>An erasure that a purge has made final.</summary>
/// <param name="Id">The aggregate's id.</param>
/// <param name="Stamp">The stamp of the erasure.</param>
[ExtensionApi]
internal sealed record RecordedErasure(string Id, long Stamp)
{
    /// <summary>Identifies the bootstrap or last restore of the purged region; null in a record of version 2.0.0.</summary>
    public string? Origin { get; init; }

    /// <summary>The last start of a member that the region had recorded at the purge; zero for none.</summary>
    public long LastStart { get; init; }

    /// <summary>The time of the purge, in UTC ticks; zero in a record of version 2.0.0.</summary>
    public long PurgedAt { get; init; }

    /// <summary>The name of the file from which it was read.</summary>
    [JsonIgnore]
    public string File { get; init; } = "";
}

/// <summary>
/// The files in a backup directory that list a region's purged aggregates, so that a restore can erase them again. Each purge adds one
/// file, with a line of JSON for each erasure. No file is ever deleted, or changed by another purge.
/// </summary>
/// <remarks>
/// The calls throw <see cref="IOException"/> or <see cref="UnauthorizedAccessException"/> if the directory cannot be used, and
/// <see cref="InvalidDataException"/> for a malformed file.
/// </remarks>
[ExtensionApi]
internal sealed class ErasureRecords(string region, BackupSettings settings)
{
    private const int HashBytes = 8;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    private readonly string _prefix = $"{region}.erased-";

    /// <summary>The backup directory; empty for none.</summary>
    public string Directory { get; } = settings.MarkerDirectory.Length > 0 ? settings.MarkerDirectory : settings.Directory;

    /// <summary>Adds a file. Its name is a hash of its content without the time, so a repeated purge adds none.</summary>
    public Task Add(ActorSystem system, IReadOnlyList<RecordedErasure> erasures)
    {
        var hash = SHA256.HashData(LinesOf(erasures.Select(static one => one with { PurgedAt = 0 })));
        var file = _prefix + Convert.ToHexStringLower(hash, 0, HashBytes);
        var text = LinesOf(erasures);
        return BackupStores.InBackground(system, Directory, () => BackupStores.OfFolder(Directory).Write(file, text, overwrite: true));
    }

    /// <summary>Returns true if the directory has a file.</summary>
    public Task<bool> Has(ActorSystem system, string file) =>
        BackupStores.InBackground(system, Directory, () => BackupStores.OfFolder(Directory).List(file).Contains(file));

    /// <summary>Reads the erasures that concern a restore: those in the directory, and those beside the backup or archive.</summary>
    public Task<List<RecordedErasure>> Read(ActorSystem system, string restoreFrom) =>
        BackupStores.InBackground(system, RemoteOf(restoreFrom), () => Read(restoreFrom));

    /// <summary>Like <see cref="Read(ActorSystem, string)"/>, but never waits for the network; see <see cref="BackgroundRead{T}"/>.</summary>
    public List<RecordedErasure> Peek(string restoreFrom) =>
        BackgroundRead<List<RecordedErasure>>.Latest(RemoteOf(restoreFrom), _prefix, () => Read(restoreFrom));

    /// <summary>Waits a limited time for the result that <see cref="Peek"/> will return.</summary>
    public void Prepare(string restoreFrom) =>
        BackgroundRead<List<RecordedErasure>>.Prepare(RemoteOf(restoreFrom), _prefix, () => Read(restoreFrom));

    private static byte[] LinesOf(IEnumerable<RecordedErasure> erasures) =>
        Encoding.UTF8.GetBytes(string.Concat(erasures.Select(static one => JsonSerializer.Serialize(one, Json) + "\n")));

    private string RemoteOf(string restoreFrom) => BackupUrl.IsUrl(restoreFrom) ? restoreFrom : Directory;

    private List<RecordedErasure> Read(string restoreFrom)
    {
        var erasures = Directory.Length > 0 ? ReadAll(BackupStores.OfFolder(Directory)) : [];
        try
        {
            return restoreFrom.Length > 0 ? [.. erasures.Union(ReadAll(BackupStores.OfFile(restoreFrom.TrimEnd('/')).Store))] : erasures;
        }
        catch (Exception refused) when (refused is UnauthorizedAccessException or RequestRefusedException)
        {
            // A restore needs only the right to read its file.
            return erasures;
        }
    }

    private List<RecordedErasure> ReadAll(IBackupStore store) => [.. store.List(_prefix).SelectMany(file => ReadFile(store, file))];

    private static List<RecordedErasure> ReadFile(IBackupStore store, string file)
    {
        using var reader = new StreamReader(store.OpenRead(file));
        List<RecordedErasure> erasures = [];
        for (var number = 1; reader.ReadLine() is { } line; number++)
        {
            try
            {
                if (string.IsNullOrWhiteSpace(line))
                    continue;
                var erasure = JsonSerializer.Deserialize<RecordedErasure>(line, Json) ?? throw new JsonException("It is null.");
                erasures.Add(erasure with { File = file });
            }
            catch (JsonException malformed)
            {
                throw new InvalidDataException(
                    $"Line {number} of {store.LocationOf(file)} is not an erasure such as {{\"id\":\"4711\",\"stamp\":1}}. Correct the "
                    + $"line, or delete it to restore that aggregate. {malformed.Message}",
                    malformed);
            }
        }

        return erasures;
    }
}
