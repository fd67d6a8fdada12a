using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Akka.Actor;
using Akka.Smr.Ledger.Verification;

namespace Akka.Smr.Ledger.Tests.Support;

/// <summary>A witness in memory, written from c2sp.org/tlog-witness. It shares only Ed25519 with the product.</summary>
internal sealed class ModelWitness(string name, IReadOnlyList<VerifyingKey> logKeys)
{
    private const long Time = 1679315147;

    private readonly SigningKey _key = SigningKey.FromSeed(name, SHA256.HashData(Encoding.UTF8.GetBytes(name)));
    private readonly Dictionary<string, (long Size, byte[] Root)> _latest = [];

    public string Path { get; set; } = name;

    public string PolicyLine =>
        $"witness {_key.Name}+{Convert.ToHexStringLower(Id)}+{Convert.ToBase64String(TypedKey)} http://127.0.0.1/{Path}\n";

    public Func<string, bool> KnowsOrigin { get; set; } = static _ => true;

    public bool IsDown { get; set; }

    /// <summary>Changes a response after the request has had its effect. Null loses it.</summary>
    public Func<(int Status, string Body), (int Status, string Body)?> Alter { get; set; } = static response => response;

    public int Requests { get; private set; }

    private byte[] TypedKey => [4, .. _key.PublicKey.Bytes.Span];

    private byte[] Id => SHA256.HashData([.. Encoding.UTF8.GetBytes($"{_key.Name}\n"), .. TypedKey])[..4];

    /// <summary>Returns a client that reaches witnesses in a node's virtual time.</summary>
    public static HttpMessageInvoker Connect(ActorSystem system, params IReadOnlyList<ModelWitness> witnesses) =>
        new(new Handler(system, witnesses));

    public long SizeOf(string origin) => _latest.GetValueOrDefault(origin).Size;

    /// <summary>Returns the cosignature line for a note, without any check.</summary>
    public string Cosign(string note)
    {
        var signature = _key.Sign(Encoding.UTF8.GetBytes($"cosignature/v1\ntime {Time}\n{note.Split("\n\n")[0]}\n"));
        return $"— {_key.Name} {Convert.ToBase64String([.. Id, .. Convert.FromHexString($"{Time:x16}"), .. signature])}\n";
    }

    public (int Status, string Body) Add(string request)
    {
        Requests++;
        if (request.Split("\n\n") is not [var head, var body, var signatures] || head.Split('\n') is not [var first, .. var proof]
            || first.Split(' ') is not ["old", var oldText] || body.Split('\n') is not [var origin, var sizeText, var rootText])
            return (400, "");
        if (!KnowsOrigin(origin))
            return (404, "");
        if (!signatures.Split('\n')[..^1].Select(static line => Convert.FromBase64String(line.Split(' ')[2]))
            .Any(signature => logKeys.Any(key => key.Verify(Encoding.UTF8.GetBytes($"{body}\n"), signature.AsSpan(4)))))
            return (403, "");
        var (old, size) = (long.Parse(oldText, CultureInfo.InvariantCulture), long.Parse(sizeText, CultureInfo.InvariantCulture));
        if (old > size)
            return (400, "");
        if (old != SizeOf(origin))
            return (409, $"{SizeOf(origin)}\n");
        var next = (size, Convert.FromBase64String(rootText));
        if (old == 0 ? proof.Length > 0 : !IsConsistent(_latest[origin], next, [.. proof.Select(Convert.FromBase64String)]))
            return (422, "");
        _latest[origin] = next;
        return (200, Cosign(body));
    }

    private static bool IsConsistent((long Size, byte[] Root) old, (long Size, byte[] Root) next, List<byte[]> proof)
    {
        var hashes = new Stack<byte[]>(proof);
        var (oldRoot, nextRoot) = Roots(old.Size, next.Size, isWholeOldTree: true);
        return hashes.Count == 0 && oldRoot.SequenceEqual(old.Root) && nextRoot.SequenceEqual(next.Root);

        // Follows the recursive definition of the proof.
        (byte[] Old, byte[] Next) Roots(long m, long n, bool isWholeOldTree)
        {
            var hash = m == n && isWholeOldTree ? old.Root : hashes.TryPop(out var last) ? last : [];
            if (m == n)
                return (hash, hash);
            var k = 1L << (int)long.Log2(n - 1);
            var below = m <= k ? Roots(m, k, isWholeOldTree) : Roots(m - k, n - k, isWholeOldTree: false);
            return m <= k ? (below.Old, Parent(below.Next, hash)) : (Parent(hash, below.Old), Parent(hash, below.Next));
        }

        static byte[] Parent(byte[] left, byte[] right) => SHA256.HashData([1, .. left, .. right]);
    }

    private sealed class Handler(ActorSystem system, IReadOnlyList<ModelWitness> witnesses) : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var body = await request.Content!.ReadAsStringAsync(cancellationToken);
            var response = new TaskCompletionSource<HttpResponseMessage>();
            system.Scheduler.Advanced.ScheduleOnce(TimeSpan.FromMilliseconds(20), () =>
            {
                var witness = witnesses.FirstOrDefault(one => request.RequestUri!.AbsolutePath == $"/{one.Path}/add-checkpoint");
                if (witness is not { IsDown: false })
                    response.SetException(new HttpRequestException("Connection refused"));
                else if (witness.Alter(witness.Add(body)) is var (status, text))
                    response.SetResult(new HttpResponseMessage((HttpStatusCode)status) { Content = new StringContent(text) });
            });
            return await response.Task.WaitAsync(cancellationToken);
        }
    }
}
