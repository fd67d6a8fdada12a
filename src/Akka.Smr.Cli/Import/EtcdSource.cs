using System.Collections.Concurrent;
using System.Net.Security;
using Akka.Smr.Cli.Commands;
using Akka.Smr.Coordination.Etcd.Authentication;
using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace Akka.Smr.Cli.Import;

/// <summary>Reads a running etcd, and never changes it. Failures are thrown as <see cref="RpcException"/>.</summary>
internal sealed class EtcdSource(IReadOnlyList<Uri> urls, SslClientAuthenticationOptions tls, AuthenticateRequest? login, Invocation call)
    : IDisposable
{
    // etcd limits a page only by its keys, and scans the rest of its index for each. So pages grow until they have about this size.
    private const int PageBytes = 8 << 20;
    private const int MinPageKeys = 16;
    private const int MaxPageKeys = 2000;
    private const int MaxMessageBytes = 256 << 20;
    private const int LeasesInFlight = 32;

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);

    private GrpcChannel? _channel;
    private Metadata _headers = [];
    private int _connections = -1;

    public Uri Url => urls[_connections % urls.Count];

    public bool HasTriedAllUrls => _connections >= urls.Count - 1;

    private CallOptions Options => new(_headers, DateTime.UtcNow + CallTimeout, call.Cancellation);

    /// <summary>Returns true if a token has expired. Any change of etcd's users or roles outdates all JWT tokens.</summary>
    public static bool NeedsNewLogin(RpcException failure) => failure.StatusCode == StatusCode.Unauthenticated
        || failure.Status.Detail.Contains("revision of auth store is old", StringComparison.Ordinal);

    /// <summary>Connects to the next URL, and logs in.</summary>
    public async Task Connect()
    {
        _connections++;
        _channel?.Dispose();
        var handler = new SocketsHttpHandler { SslOptions = tls, ConnectTimeout = ConnectTimeout };
        _channel = GrpcChannel.ForAddress(
            Url, new GrpcChannelOptions { HttpHandler = handler, DisposeHttpClient = true, MaxReceiveMessageSize = MaxMessageBytes });
        _headers = new Metadata { { "hasleader", "true" } };
        if (login is not null)
            _headers.Add("token", (await new Auth.AuthClient(_channel).AuthenticateAsync(login, Options)).Token);
    }

    /// <summary>Returns the cluster's id and its current revision.</summary>
    public async Task<ResponseHeader> Head() =>
        (await new KV.KVClient(_channel).RangeAsync(new RangeRequest { Key = KeyBytes.Zero, CountOnly = true }, Options)).Header;

    /// <summary>Reads all keys from one on, at a revision. With revision 0, each page is current, so no compaction interferes.</summary>
    public async IAsyncEnumerable<KeyPage> Pages(ByteString from, long revision)
    {
        var request = new RangeRequest { Key = from, RangeEnd = KeyBytes.Zero, Revision = revision, Limit = MinPageKeys };
        while (!request.Key.IsEmpty)
        {
            var read = await Read(request);
            var (batches, left) = (KeyPage.Batches(read.Kvs), read.Count);
            foreach (var batch in batches)
            {
                var next = read.More || batch != batches[^1] ? ByteString.CopyFrom([.. batch[^1].Key.Span, 0]) : ByteString.Empty;
                yield return new KeyPage(request.Key, next, batch, left -= batch.Count);
                request.Key = next;
            }

            var fitting = request.Limit * PageBytes / Math.Max(1, read.CalculateSize());
            request.Limit = Math.Clamp(Math.Min(fitting, 4 * request.Limit), MinPageKeys, MaxPageKeys);
        }
    }

    /// <summary>
    /// Reads the changes after one revision, at least up to another. Each response has the next changes, and the header has the last
    /// revision that is complete with them. Throws <see cref="StatusCode.OutOfRange"/> if they are compacted.
    /// </summary>
    public async IAsyncEnumerable<WatchResponse> Changes(long after, long upTo, bool withPrevious)
    {
        if (after >= upTo)
            yield break;

        // The watch starts one revision early, because some versions of etcd lose a deletion at exactly the compacted revision.
        var all = new WatchCreateRequest
        {
            Key = KeyBytes.Zero,
            RangeEnd = KeyBytes.Zero,
            StartRevision = after,
            Fragment = true,
            PrevKv = withPrevious,
        };
        using var watch = new Watch.WatchClient(_channel).Watch(_headers, cancellationToken: call.Cancellation);
        await watch.RequestStream.WriteAsync(new WatchRequest { Create = all });
        while (after < upTo)
        {
            using var idle = new CancellationTokenSource(CallTimeout);
            if (!await watch.ResponseStream.MoveNext(idle.Token))
                throw new RpcException(new Status(StatusCode.Unavailable, "The watch has ended."));
            var read = watch.ResponseStream.Current;
            if (read.Canceled)
                throw new RpcException(new(read.CompactRevision > 0 ? StatusCode.OutOfRange : StatusCode.Unavailable, read.CancelReason));
            var changes = new WatchResponse { Events = { read.Events.Where(change => change.Kv.ModRevision > all.StartRevision) } };
            if (changes.Events.Count == 0)
                continue;
            after = changes.Events[^1].Kv.ModRevision - (read.Fragment ? 1 : 0);
            changes.Header = new ResponseHeader { Revision = after };
            yield return changes;
        }
    }

    public async Task<HashSet<long>> LeaseIds() =>
        [.. (await new Lease.LeaseClient(_channel).LeaseLeasesAsync(new(), Options)).Leases.Select(static lease => lease.Id)];

    /// <summary>Reads all leases that have not expired.</summary>
    public async Task<IReadOnlyCollection<LeaseTimeToLiveResponse>> Leases()
    {
        var (client, alive) = (new Lease.LeaseClient(_channel), new ConcurrentQueue<LeaseTimeToLiveResponse>());
        await Parallel.ForEachAsync(await LeaseIds(), new ParallelOptions { MaxDegreeOfParallelism = LeasesInFlight }, async (id, _) =>
        {
            if (await client.LeaseTimeToLiveAsync(new LeaseTimeToLiveRequest { Id = id }, Options) is { Ttl: >= 0 } found)
                alive.Enqueue(found);
        });
        return alive;
    }

    /// <summary>Reads the users and roles. etcd reveals no password, so only the user that has logged in gets one.</summary>
    public async Task<ImportedAccess> Access()
    {
        var (auth, access) = (new Auth.AuthClient(_channel), new ImportedAccess { Enabled = await RequiresLogin() });
        foreach (var name in (await auth.RoleListAsync(new(), Options)).Roles)
        {
            var role = await auth.RoleGetAsync(new RoleRequest { Role = name }, Options);
            access.Roles.Add(new StoredRole { Name = name, Permissions = { role.Perm } });
        }

        using var passwords = new StoredPasswords();
        foreach (var name in (await auth.UserListAsync(new(), Options)).Users)
        {
            var user = await auth.UserGetAsync(new NameRequest { Name = name }, Options);
            var password = name == login?.Name ? await passwords.Hash(login.Password, call.Cancellation) : StoredPasswords.Salted();
            access.Users.Add(new StoredUser { Name = name, Password = password, Roles = { user.Roles } });
        }

        return access;
    }

    public void Dispose() => _channel?.Dispose();

    // A certificate needs no login, and etcd 3.4 has no AuthStatus. It refuses a login with another code while authentication is disabled.
    private async Task<bool> RequiresLogin()
    {
        try
        {
            await new Auth.AuthClient(_channel).AuthenticateAsync(login ?? new AuthenticateRequest(), Options);
            return true;
        }
        catch (RpcException refused) when (refused.StatusCode is StatusCode.FailedPrecondition or StatusCode.InvalidArgument)
        {
            return refused.StatusCode == StatusCode.InvalidArgument;
        }
    }

    private async Task<RangeResponse> Read(RangeRequest request)
    {
        try
        {
            return await new KV.KVClient(_channel).RangeAsync(request, Options);
        }
        catch (RpcException tooLarge) when (tooLarge.StatusCode == StatusCode.ResourceExhausted && request.Limit > MinPageKeys)
        {
            request.Limit = MinPageKeys;
            return await Read(request);
        }
    }
}
