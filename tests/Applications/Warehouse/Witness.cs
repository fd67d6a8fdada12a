using System.Buffers.Binary;
using System.Net;
using System.Security.Cryptography;
using Akka.Smr.Ledger.Verification;
using static Released.Support;

namespace Released;

/// <summary>A witness inside this process, so its URL is never opened. It cosigns any checkpoint.</summary>
internal sealed class Witness : HttpMessageHandler
{
    private const long Time = 1_700_000_000;

    private static readonly SigningKey Key = Keys.Of("witness");

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var checkpoint = (await request.Content!.ReadAsStringAsync(cancellationToken)).Split("\n\n")[1];
        byte[] time = new byte[8], id = SHA256.HashData([.. Bytes("witness\n"), 4, .. Key.PublicKey.Bytes.Span])[..4];
        BinaryPrimitives.WriteInt64BigEndian(time, Time);
        var signature = Key.Sign(Bytes($"cosignature/v1\ntime {Time}\n{checkpoint}\n"));
        var line = $"— witness {Convert.ToBase64String([.. id, .. time, .. signature])}\n";
        return new(HttpStatusCode.OK) { Content = new StringContent(line) };
    }
}
