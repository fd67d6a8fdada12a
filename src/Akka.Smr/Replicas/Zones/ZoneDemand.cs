namespace Akka.Smr.Replicas.Zones;

/// <summary>
/// Finds the zone that has sent two thirds of a leader's commands in each of several consecutive periods. A burst thus moves nothing.
/// A period lasts until it has enough commands, so that chance does not move a quiet group's leader either.
/// </summary>
/// <param name="period">The minimum length of a period.</param>
internal sealed class ZoneDemand(TimeSpan period)
{
    private const int Periods = 6;
    private const int MinCommands = 10;
    private const int MaxZones = 64;

    private readonly Dictionary<string, long> _commands = new(StringComparer.Ordinal);
    private long _total;
    private TimeSpan _periodEnd;
    private (string? Zone, int Periods) _streak;

    /// <summary>The zone that should lead; null if there is none.</summary>
    public string? Busiest => _streak.Periods == Periods ? _streak.Zone : null;

    /// <summary>Counts commands. Those of a caller without a zone count against every zone.</summary>
    public void Record(string zone, int commands, TimeSpan now)
    {
        if (now >= _periodEnd && _total >= MinCommands)
            EndPeriod();
        if (_total == 0)
            _periodEnd = now + period;
        _total += commands;
        if (zone.Length > 0 && (_commands.TryGetValue(zone, out var before) || _commands.Count < MaxZones))
            _commands[zone] = before + commands;
    }

    public void Clear()
    {
        _commands.Clear();
        (_total, _streak) = (0, default);
    }

    private void EndPeriod()
    {
        var zone = _commands.FirstOrDefault(sent => 3 * sent.Value >= 2 * _total).Key;
        var periods = zone == _streak.Zone ? Math.Min(_streak.Periods + 1, Periods) : 1;
        Clear();
        _streak = (zone, periods);
    }
}
