using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites.Core.Calls;

/// <summary>Asks one node of the other site after another, until one has executed a step. Each node gets two attempts.</summary>
internal sealed class PrimaryQuery(SiteRequest request, SitePicture picture, SiteSettings settings, TimeSpan now)
{
    private static readonly TimeSpan BusyDelay = TimeSpan.FromMilliseconds(20);

    private readonly string[] _nodes = [.. picture.Others.Concat(picture.Others).Select(static report => report.Address)];
    private readonly TimeSpan _end = now + (2 * settings.Timeout);
    private int _asked;
    private bool _isBusy;
    private string? _problem;

    /// <summary>The reason why no node has executed the step.</summary>
    public string Problem => _problem ?? $"No node of {settings.OtherName} has answered.";

    /// <summary>Returns the next request; null if no attempt is left.</summary>
    public CallWork.Survey? Next(TimeSpan time)
    {
        // A node of version 1.2.0 does not queue a cut behind the standby's periodic one.
        if (_nodes.Length == 0 || (_asked > 0 && _asked % _nodes.Length == 0 && (!_isBusy || time >= _end)))
            return null;
        if (_asked % _nodes.Length == 0)
            (_isBusy, _problem) = (false, null);
        var delay = _asked < _nodes.Length ? TimeSpan.Zero : BusyDelay;
        return new CallWork.Survey(request, [_nodes[_asked++ % _nodes.Length]], delay);
    }

    /// <summary>Returns the report of a node that has executed the step; otherwise null.</summary>
    public SiteReport? OnAnswered(object? result)
    {
        if (result is not IReadOnlyList<SiteReport> { Count: 1 } reports)
            return null;
        (_isBusy, _problem) = (_isBusy || reports[0].ProblemCode == ReasonCode.CutInProgress, reports[0].Problem);
        return _problem is null ? reports[0] : null;
    }
}
