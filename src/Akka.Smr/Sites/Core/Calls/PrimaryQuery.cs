using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites.Core.Calls;

/// <summary>Asks one node of the other site after another, until one has executed a step. Each node gets two attempts.</summary>
internal sealed class PrimaryQuery(SiteRequest request, SitePicture picture, string otherSite)
{
    private readonly string[] _nodes = [.. picture.Others.Concat(picture.Others).Select(static report => report.Address)];
    private int _asked;
    private string? _problem;

    /// <summary>The reason why no node has executed the step.</summary>
    public string Problem => _problem ?? $"No node of {otherSite} has answered.";

    /// <summary>Returns the next request; null if no attempt is left.</summary>
    public CallWork.Survey? Next() => _asked < _nodes.Length ? new CallWork.Survey(request, [_nodes[_asked++]]) : null;

    /// <summary>Returns the report of a node that has executed the step; otherwise null.</summary>
    public SiteReport? OnAnswered(object? result)
    {
        if (result is not IReadOnlyList<SiteReport> { Count: 1 } reports)
            return null;
        _problem = reports[0].Problem;
        return _problem is null ? reports[0] : null;
    }
}
