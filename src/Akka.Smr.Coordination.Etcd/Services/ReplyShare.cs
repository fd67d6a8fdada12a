using Akka.Smr.Coordination.Protos;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Coordination.Etcd.Services;

/// <summary>One call's share of the <see cref="ReplyMemory"/>. It begins with the first page, and ends with the HTTP response.</summary>
internal sealed class ReplyShare(ReplyMemory memory, HttpContext http) : IDisposable
{
    private ReplyMemory.Account? _account;

    /// <summary>
    /// Makes the calls of a gRPC endpoint that have a share last until the client has taken the reply. gRPC does not flush a single reply,
    /// and Kestrel ends an HTTP/2 response while it is still buffered.
    /// </summary>
    public static void FlushIn(EndpointBuilder endpoint)
    {
        var serve = endpoint.RequestDelegate!;
        endpoint.RequestDelegate = async http =>
        {
            await serve(http).ConfigureAwait(false);
            if (http.Features.Get<ReplyShare>() is not null && !http.RequestAborted.IsCancellationRequested)
                await http.Response.BodyWriter.FlushAsync().ConfigureAwait(false);
        };
    }

    /// <inheritdoc cref="ReplyMemory.Reserve" />
    public Task Reserve(CancellationToken cancellationToken) => memory.Reserve(Open(), cancellationToken);

    /// <inheritdoc cref="ReplyMemory.Add" />
    public RangeResponse Add(RangeResponse page)
    {
        memory.Add(Open(), page.CalculateSize());
        return page;
    }

    /// <inheritdoc cref="ReplyMemory.StartSending" />
    public void StartSending()
    {
        if (_account is null)
            return;
        memory.StartSending(_account);
        http.Features.Set(this);
    }

    public void Dispose()
    {
        if (_account is not null)
            memory.Close(_account);
    }

    private ReplyMemory.Account Open()
    {
        if (_account is null)
            http.Response.RegisterForDispose(this);
        return _account ??= memory.Open(http.Abort);
    }
}
