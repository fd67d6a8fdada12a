using Akka.Smr.Raft.Log;

namespace Akka.Smr.Raft.Membership;

/// <summary>
/// The configurations in the retained log. The last one is active from the moment it is appended (§4.1) until its entry is truncated. Only
/// the first can be null, for a member that is waiting to be added to a group.
/// </summary>
internal sealed class ConfigurationHistory
{
    private readonly List<(LogIndex Index, Configuration? Configuration)> _history;
    private Quorum? _quorum;

    public ConfigurationHistory(Configuration? first, LogIndex index) => _history = [(index, first)];

    private ConfigurationHistory(ConfigurationHistory other)
    {
        _history = [.. other._history];
        _quorum = other._quorum;
    }

    /// <summary>The active configuration.</summary>
    public Configuration? Latest => _history[^1].Configuration;

    /// <summary>The log index of the active configuration.</summary>
    public LogIndex LatestIndex => _history[^1].Index;

    /// <summary>The number of retained configurations.</summary>
    public int Count => _history.Count;

    /// <summary>The quorum of the active configuration, or null if there is none.</summary>
    public Quorum? Quorum =>
        Latest is null ? null : ReferenceEquals(_quorum?.Configuration, Latest) ? _quorum : _quorum = new Quorum(Latest);

    public void Append(LogIndex index, Configuration configuration)
    {
        if (index <= LatestIndex && Latest is not null)
            throw new InvariantException($"Configuration at {index} cannot follow the one at {LatestIndex}.");
        _history.Add((index, configuration));
    }

    /// <summary>Removes the configurations of truncated entries. Returns true if the active configuration has changed.</summary>
    public bool TruncateFrom(LogIndex from)
    {
        var before = _history.Count;
        while (_history.Count > 1 && LatestIndex >= from)
            _history.RemoveAt(_history.Count - 1);
        return _history.Count != before;
    }

    /// <summary>Discards all configurations before the one that is active at <paramref name="upTo"/>.</summary>
    public void CompactTo(LogIndex upTo)
    {
        while (_history.Count > 1 && _history[1].Index <= upTo)
            _history.RemoveAt(0);
    }

    public void Reset(Configuration configuration, LogIndex index)
    {
        _history.Clear();
        _history.Add((index, configuration));
    }

    /// <summary>Returns the configuration that is active at an index, with the index of its entry (§5.1).</summary>
    public (LogIndex Index, Configuration? Configuration) AsOf(LogIndex index)
    {
        for (var i = _history.Count - 1; i > 0; i--)
        {
            if (_history[i].Index <= index)
                return _history[i];
        }

        return _history[0];
    }

    /// <summary>True if the member is a voter in the configuration that is active at an index, or in any later one.</summary>
    public bool WasVoterSince(LogIndex index, Identity identity)
    {
        for (var i = _history.Count - 1; i >= 0; i--)
        {
            if (_history[i].Configuration?.Find(identity) is { IsVoter: true })
                return true;
            if (_history[i].Index <= index)
                return false;
        }

        return false;
    }

    public ConfigurationHistory Clone() => new(this);
}
