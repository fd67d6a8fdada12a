using System.Runtime.CompilerServices;
using System.Text;
using Akka.Actor;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Serialization;
using Akka.Smr.Values.Payloads;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>
/// Forms.txt holds what this version and earlier ones write, with one manifest and its bytes per line. Lines are never removed, because
/// nodes of those versions send these bytes and their storage contains them. A new sample, or a new field in a sample, needs a new line:
/// run with SMR_REWRITE=1, which only appends.
/// </summary>
[Hazard(60)]
public sealed class WireFormatTests : ActorSystemTest
{
    private static readonly string File = Path.Combine(Path.GetDirectoryName(SourceFile())!, "Forms.txt");

    /// <summary>The fields that earlier versions wrote, and that this version does not read, by manifest.</summary>
    private static readonly Dictionary<string, int[]> UnreadFields = new()
    {
        ["DE1"] = [12, 13, 14],
        ["FE1"] = [820],
        ["FI1"] = [100],
        ["RR1"] = [100],
        ["RS1"] = [100, 573, 600],
    };

    private readonly SmrSerializer _serializer;

    public WireFormatTests() => _serializer = new SmrSerializer((ExtendedActorSystem)Sys);

    [Fact]
    public void Every_message_serializes_to_its_approved_bytes()
    {
        var written = Samples.All.Select(message => Line(_serializer.Manifest(message), message)).Distinct();
        var missing = written.Except(System.IO.File.ReadAllLines(File)).ToList();
        if (Environment.GetEnvironmentVariable("SMR_REWRITE") == "1")
            System.IO.File.AppendAllLines(File, missing);
        else
            Assert.Empty(missing);
    }

    [Theory]
    [InlineData(1, "", 0)]
    [InlineData(2, "mailer", long.MaxValue)]
    [InlineData(6, "bücher", -1)]
    public void Feed_command_has_the_bytes_of_its_schema(uint action, string subscription, long sequence)
    {
        var command = new FeedCommand((FeedAction)action, subscription, sequence);
        var bytes = new Proto.FeedCommand { Action = action, Subscription = subscription, Sequence = sequence }.ToByteArray();

        Assert.Equal(bytes, FeedCommandCodec.Write(command));
        Assert.Equal(command, FeedCommandCodec.Read(bytes));
    }

    [Fact]
    public void Approved_bytes_round_trip_unchanged()
    {
        foreach (var line in System.IO.File.ReadAllLines(File))
        {
            var manifest = line[..line.IndexOf(' ', StringComparison.Ordinal)];
            var approved = Convert.FromHexString(line[(manifest.Length + 1)..]);
            var written = _serializer.ToBinary(_serializer.FromBinary(approved, manifest));
            Assert.Equal(WithoutUnreadFields(manifest, approved), WithoutUnreadFields(manifest, written));
        }
    }

    [Fact]
    public void Journal_record_is_stored_in_the_storage_envelope_format()
    {
        var records = Samples.All.OfType<JournalRecord>().ToLookup(static record => record.Read().Promises is { IsRepairing: true });

        Assert.NotEmpty(records[false]);
        Assert.All(records[false], record => Assert.Equal(StorageEnvelope.Write(record), JournalRecord.ToStore(record.Read())));
        Assert.Equal("JF1"u8.ToArray(), JournalRecord.ToStore(Assert.Single(records[true]).Read())[5..8]);
    }

    [Fact]
    public void Approved_backup_manifest_round_trips_with_its_ancestry()
    {
        var approved = """
            {"UtcTicks":1,"Region":"*","Plan":"","Groups":[{"Name":"bank","Header":"","Term":2,"IsConfirmed":true,"LastEvent":0,
            "Snapshot":{"Offset":1,"Bytes":2},"Log":{"Offset":3,"Bytes":4},"Events":{"Offset":7,"Bytes":0},"FirstChunk":0,"Chunks":0,
            "Ancestry":"Cg0IBxACGQkAAAAAAAAAEgYIAxAGGAE="}],"SilentNodes":["there"]}
            """.ReplaceLineEndings("");

        var manifest = BackupManifest.Decode(Encoding.UTF8.GetBytes(approved));

        var ancestry = LogAncestry.Read(manifest.Groups[0].Ancestry);
        Assert.True(ancestry.Lineage.StartAt(new(7)).TermHash == 9 && ancestry.Forks is [{ Gap: { After: 3, UpTo: 6, AfterTerm: 1 } }]);
        Assert.Equal(approved, Encoding.UTF8.GetString(manifest.Encode()));
    }

    private string Line(string manifest, object message) => $"{manifest} {Convert.ToHexString(_serializer.ToBinary(message))}";

    private static string WithoutUnreadFields(string manifest, byte[] bytes)
    {
        if (!UnreadFields.TryGetValue(manifest, out var unread))
            return $"{manifest} {Convert.ToHexString(bytes)}";
        var line = new StringBuilder(manifest).Append(' ');
        using var input = new CodedInputStream(bytes);
        for (var start = 0; input.ReadTag() is not 0 and var tag; start = (int)input.Position)
        {
            input.SkipLastField();
            if (!unread.Contains(WireFormat.GetTagFieldNumber(tag)))
                line.Append(Convert.ToHexString(bytes.AsSpan(start..(int)input.Position)));
        }

        return line.ToString();
    }

    private static string SourceFile([CallerFilePath] string path = "") => path;
}
