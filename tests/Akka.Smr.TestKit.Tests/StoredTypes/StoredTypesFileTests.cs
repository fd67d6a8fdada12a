using System.Runtime.CompilerServices;
using System.Text;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Serialization.Hyperion;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit.StoredTypes;
using Xunit;

namespace Akka.Smr.TestKit.Tests.StoredTypes;

/// <summary>How <see cref="StoredTypesCheck"/> creates, reads and updates its file.</summary>
[Trait("Category", "Quick")]
public sealed class StoredTypesFileTests : IDisposable
{
    private const string Prefix = "Akka.Smr.TestKit.Tests.StoredTypes.StoredTypesFileTests+";

    private static readonly string Expected = """
        # The stored types. A test compares the code with this file, and updates it after a safe change. Commit it.
        versions 1 1
        command json ~Pay
        query json ~GetFunds
        result json System.Decimal
        state json ~Funds

        type json record ~Funds, Akka.Smr.TestKit.Tests
          Sum: decimal
          ByDay: map<System.DateOnly, list<~Phase?>>
          [dropped] Nickname

        type json record ~GetFunds, Akka.Smr.TestKit.Tests

        type json record ~Pay, Akka.Smr.TestKit.Tests
          Amount: decimal

        type json enum ~Phase, Akka.Smr.TestKit.Tests
          Open: 0
          Paid: 1

        type json opaque System.Decimal, System.Private.CoreLib

        """.ReplaceLineEndings("\n").Replace("~", Prefix, StringComparison.Ordinal);

    private readonly TemporaryFolder _folder = new();

    public enum Phase { Open, Paid }

    private string FilePath => Path.Combine(_folder.Path, "Purse.types");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void First_run_creates_a_sorted_file()
    {
        Check();

        Assert.Equal(Expected, File.ReadAllText(FilePath));
    }

    [Fact]
    public void Unchanged_file_with_CRLF_and_a_byte_order_mark_is_not_written()
    {
        File.WriteAllText(FilePath, Expected.ReplaceLineEndings("\r\n"), Encoding.UTF8);
        var before = File.ReadAllBytes(FilePath);

        Check();

        Assert.Equal(before, File.ReadAllBytes(FilePath));
    }

    [Fact]
    public void Safe_change_updates_the_file_and_keeps_its_line_endings()
    {
        File.WriteAllText(FilePath, With("Amount: decimal", "Amount: int").ReplaceLineEndings("\r\n"), Encoding.UTF8);

        Check();

        Assert.Equal(Expected.ReplaceLineEndings("\r\n"), File.ReadAllText(FilePath));
    }

    [Fact]
    public void Unsafe_changes_leave_the_file_until_it_accepts_each_of_them()
    {
        var recorded = With("Amount: decimal", "Amount: string\n  Shop: string");
        File.WriteAllText(FilePath, recorded);

        var lines = Assert.Throws<StoredTypesException>(Check).Message.Split(Environment.NewLine);

        Assert.Equal(($"accept {Prefix}Pay.Amount", $"accept {Prefix}Pay.Shop"), (lines[^2], lines[^1]));
        Assert.Equal(recorded, File.ReadAllText(FilePath));
        File.AppendAllText(FilePath, $"{lines[^2]}\n");
        Assert.DoesNotContain("Amount was", Assert.Throws<StoredTypesException>(Check).Message, StringComparison.Ordinal);
        File.AppendAllText(FilePath, $"{lines[^1]}\n");
        Check();
        Assert.Equal(Expected, File.ReadAllText(FilePath));
    }

    [Fact]
    public void New_member_of_a_command_has_an_accept_line_of_its_own()
    {
        File.WriteAllText(FilePath, $"{With("  Amount: decimal\n", "")}accept {Prefix}Pay.Amount\n");

        var message = Assert.Throws<StoredTypesException>(Check).Message;

        var line = message.Split(Environment.NewLine)[^1];
        Assert.Contains("rejected as NotYetHandled. That is safe, so accept this change unless", message, StringComparison.Ordinal);
        Assert.Equal($"accept {Prefix}Pay.Amount in requests", line);
        File.AppendAllText(FilePath, $"{line}\n");
        Check();
        Assert.Equal(Expected, File.ReadAllText(FilePath));
    }

    [Theory]
    [InlineData("versions 1 1", "<<<<<<< HEAD", "Line 2")]
    [InlineData("System.Decimal\n", "System.Double\n", "lacks its \"type\" line")]
    public void Malformed_file_fails_and_is_kept(string part, string replacement, string error)
    {
        File.WriteAllText(FilePath, With(part, replacement));

        Assert.Contains(error, Assert.Throws<StoredTypesException>(Check).Message, StringComparison.Ordinal);
        Assert.Equal(With(part, replacement), File.ReadAllText(FilePath));
    }

    [Fact]
    public void Relative_path_starts_at_the_source_file_also_in_a_deterministic_build()
    {
        const string Source = "/_/tests/Akka.Smr.TestKit.Tests/StoredTypes/Releases.cs";
        var expected = Path.GetFullPath(Path.Combine(Path.GetDirectoryName(SourceFile())!, "A.types"));

        Assert.Equal(expected, SourceFolder.Resolve("A.types", Source));
        Assert.Throws<DirectoryNotFoundException>(() => SourceFolder.Resolve("A.types", "/_/Missing/NoSuchTests.cs"));
    }

    [Fact]
    public void Type_with_a_surrogate_of_Hyperion_is_opaque()
    {
        var surrogate = Hyperion.Surrogate.Create<V1.Wallet, string>(static wallet => $"{wallet.Sum}", static _ => new V1.Wallet(0, 0));

        StoredTypesCheck.Of(
            Props.Create(() => new Keeper<V1.Wallet>(null)), FilePath, config: ConfigurationFactory.ParseString(Releases.HyperionSettings),
            setup: ActorSystemSetup.Create(HyperionSerializerSetup.Empty.WithSurrogates([surrogate])));

        Assert.Contains($"type hyperion opaque {typeof(V1.Wallet)}", File.ReadAllText(FilePath), StringComparison.Ordinal);
    }

    private static string With(string part, string replacement) => Expected.Replace(part, replacement, StringComparison.Ordinal);

    private static string SourceFile([CallerFilePath] string path = "") => path;

    private void Check() => StoredTypesCheck.Of<Purse>(FilePath, results: [typeof(decimal)]);

    public sealed record Pay(decimal Amount);

    public sealed record GetFunds;

    [DroppedMember("Nickname")]
    public sealed record Funds([FormerName("Sum")] decimal Balance, Dictionary<DateOnly, Phase?[]> ByDay)
    {
        public bool IsEmpty => Balance == 0;
    }

    private sealed class Purse : StateMachineActor
    {
        public Purse()
        {
            Query<GetFunds>(static _ => 0m);
            Command<Pay>(static pay => pay.Amount);
            Snapshot(static () => new Funds(0, []), static _ => { });
        }
    }
}
