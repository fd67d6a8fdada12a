using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Byzantine.Consensus;
using Akka.Smr.Byzantine.Transport;

namespace Akka.Smr.Byzantine.Validators;

/// <summary>Holds verified requests until a block has them. Signers take turns, so that one's flood does not delay the others.</summary>
internal sealed class RequestPool
{
    private const int MaxBytes = 64 << 20;
    private const int MaxBytesPerSigner = 4 << 20;
    private const int BytesPerRequest = 1024;

    private readonly Dictionary<Hash, Pending> _pending = [];
    private readonly Dictionary<string, int> _bytesBySigner = [];
    private long _bytes;
    private long _arrivals;

    public int Count => _pending.Count;

    public IEnumerable<SignedRequest> All => _pending.Values.Select(static pending => pending.Request);

    /// <summary>Each signer's oldest request, then each signer's second, and so on.</summary>
    public IEnumerable<SignedRequest> InTurns => _pending.Values.OrderBy(static pending => pending.Arrival)
        .GroupBy(static pending => pending.Request.Content.Signer).SelectMany(static own => own.Index())
        .OrderBy(static turn => turn.Index).Select(static turn => turn.Item.Request);

    public bool Contains(SignedRequest request) => request.Signed.Equals(_pending.GetValueOrDefault(request.Id)?.Request.Signed);

    /// <summary>Adds a request, or renews its connection. Returns false if there is no room. A signer always has room for one.</summary>
    public bool TryAdd(SignedRequest request, ILink link)
    {
        if (_pending.TryGetValue(request.Id, out var known))
        {
            _pending[request.Id] = known with { Link = link };
            return true;
        }

        if (_bytesBySigner.GetValueOrDefault(request.Content.Signer) is > 0 and var own && (own >= MaxBytesPerSigner || _bytes >= MaxBytes))
            return false;
        _pending.Add(request.Id, new Pending(request, link, _arrivals++));
        Account(request, +1);
        return true;
    }

    /// <summary>Removes a request, and returns the connection that waits for its reply, if any.</summary>
    public ILink? Remove(Hash id)
    {
        if (_pending.Remove(id, out var removed))
            Account(removed.Request, -1);
        return removed?.Link;
    }

    public void RemoveAll(Func<SignedRequest, bool> matches) => All.Where(matches).ToList().ForEach(request => Remove(request.Id));

    private void Account(SignedRequest request, int sign)
    {
        var bytes = sign * (request.Size + BytesPerRequest);
        _bytes += bytes;
        _bytesBySigner[request.Content.Signer] = _bytesBySigner.GetValueOrDefault(request.Content.Signer) + bytes;
    }

    private sealed record Pending(SignedRequest Request, ILink Link, long Arrival);
}
