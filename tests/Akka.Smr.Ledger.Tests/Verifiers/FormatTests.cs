using Akka.Configuration;
using Akka.Smr.Ledger.Verification;
using Xunit;

namespace Akka.Smr.Ledger.Tests.Verifiers;

/// <summary>Tests keys, policies and proofs as files, and malformed input.</summary>
public sealed class FormatTests
{
    [Fact]
    public void Proof_with_any_changed_character_is_refused_with_a_verification_error()
    {
        var (text, verifier) = ($"{MemoryLedger.Of(6).Proof(2, 6)}", new LedgerVerifier(PolicyOf("n1 n2")));
        foreach (var changed in Mutations(text))
            Assert.Throws<LedgerVerificationException>(() => verifier.Verify(Bytes("entry 2"), LedgerProof.Parse(changed)));
    }

    [Fact]
    public void Policy_with_any_changed_character_parses_or_is_refused_as_malformed() => Assert.All(
        Mutations($"{PolicyOf("a", 1).FollowedBy(PolicyOf("b", 1, version: 2), 7)}"),
        static text => Assert.True(Record.Exception(() => LedgerPolicy.Parse(text)) is null or LedgerVerificationException));

    [Theory]
    [InlineData("quorum 0", "from 1 to 1")]
    [InlineData("quorum 2", "from 1 to 1")]
    [InlineData("quorum 1\nquorum 1", "one quorum line")]
    [InlineData("qourum 1", "line 3")]
    [InlineData("quorum 1\nendorsers 1 n2", "name of a signer")]
    [InlineData("quorum 1\nendorsers 2 n1 n1", "listed once")]
    [InlineData("quorum 1\nclient weak+00000000+AQEAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA", "not a valid Ed25519")]
    public void Invalid_policy_is_refused_with_its_cause(string lines, string words) =>
        Fails(LedgerFailure.Malformed, () => LedgerPolicy.Parse($"origin a\r\nsigner {Key("n1").PublicKey}\r\n{lines}"), words);

    [Fact]
    public async Task Oversized_input_is_refused_without_reading_all_of_it()
    {
        var note = $"{MemoryLedger.Of(1).Checkpoint(1)}";
        Fails(LedgerFailure.Malformed, () => LedgerCheckpoint.Parse(note + string.Concat(Enumerable.Repeat("— a AAAAAAA=\n", 99))), "100");
        Fails(LedgerFailure.Malformed, () => LedgerProof.Parse(new string('\n', 1 << 20)), "more than");
        using var http = new HttpClient(new EndlessResponse());
        var source = new HttpLedgerSource(http, new Uri("http://127.0.0.1/audit"));
        await FailsAsync(LedgerFailure.Malformed, new LedgerVerifier(PolicyOf("n1 n2")).Advance(source), "more than");
    }

    [Fact]
    public void Private_key_is_only_in_its_file_which_is_never_overwritten()
    {
        using var folder = new TemporaryFolder();
        var (key, file) = (SigningKey.Generate("n1", postQuantum: true), Path.Combine(folder.Path, "n1.key"));
        key.Save(file);
        var secret = File.ReadAllText(file).Split(' ')[0];

        Assert.Throws<IOException>(() => Key("other").Save(file));
        Assert.Equal($"{key.PublicKey}", $"{SigningKey.Load(file).PublicKey}");
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(file) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));
        Action[] mistakes =
        [
            () => LedgerPolicy.Load(file), () => LedgerPolicy.Parse($"signer {secret}"), () => SigningKey.Parse($"{secret} x"),
            () => LedgerSettings.Create("a", $"akka.smr.ledger.policy = \"{secret}\""),
        ];
        Assert.All(mistakes, mistake => Assert.DoesNotContain(secret[^20..], $"{Assert.ThrowsAny<Exception>(mistake)}"));
    }

    [Fact]
    public void Settings_of_a_ledger_override_the_defaults_and_mistakes_name_their_key()
    {
        using var folder = new TemporaryFolder();
        var file = Path.Combine(folder.Path, "policy.txt").Replace('\\', '/');
        File.WriteAllText(file, $"{PolicyOf("n1 n2")}");

        Assert.True(Create("").KeepOrigin);
        Assert.Equal((null, "a/1"), (Create("").OriginToEnd, Create("origin-to-end = \"a/1\"").OriginToEnd));
        Assert.False(Create("keep-origin = off").KeepOrigin);
        Throws<ConfigurationException>(() => Create("key = x"), "key");
        Throws<ConfigurationException>(() => Create($"keys = [\"{file}\"]"), "akka.smr.ledgers.a.b.keys");
        Throws<ConfigurationException>(() => LedgerSettings.Create("a", "akka {}"), "akka.smr.ledgers.a.policy");

        LedgerSettings Create(string own) =>
            LedgerSettings.Create("a.b", $"akka.smr {{ ledger {{ policy = \"{file}\", keep-origin = on }}\nledgers.\"a.b\" {{ {own} }} }}");
    }

    private static IEnumerable<string> Mutations(string text) =>
        from at in Enumerable.Range(0, text.Length)
        from changed in "\n 0\uD800".Select(one => $"{text[..at]}{one}{text[(at + 1)..]}").Concat([text[..at], text.Remove(at, 1)])
        where changed != text
        select changed;

    private sealed class EndlessResponse : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage { Content = new EndlessContent() });
    }

    private sealed class EndlessContent : HttpContent
    {
        protected override async Task SerializeToStreamAsync(Stream stream, System.Net.TransportContext? context)
        {
            while (true)
                await stream.WriteAsync(new byte[4096]);
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}
