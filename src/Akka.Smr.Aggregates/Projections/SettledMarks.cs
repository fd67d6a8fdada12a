using Akka.Smr.Aggregates.Events;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>
/// The marks that a projection's database has had for so long that its standby has them too. Only a later write or check shows that time
/// has passed for the standby: during an outage, it gets nothing.
/// </summary>
internal sealed class SettledMarks
{
    /// <summary>The longest lag of a standby after whose promotion the feeds still have the next events.</summary>
    public static readonly TimeSpan Delay = TimeSpan.FromMinutes(1);

    private readonly Queue<(TimeSpan Time, IReadOnlyList<ExportMark> Marks)> _recent = [];
    private ProjectionRow? _last;

    public IReadOnlyList<ExportMark> Marks { get; private set; } = [];

    /// <summary>Records the row that was last written or read.</summary>
    public void Observe(ProjectionRow row, TimeSpan now)
    {
        if (row.Token == _last?.Token && row.Checks == _last.Checks)
            return;
        if (_last is not null && HasGoneBack(_last, row))
        {
            _recent.Clear();
            Marks = [];
        }

        _last = row;
        _recent.Enqueue((now, row.Marks));
        while (now - _recent.Peek().Time >= Delay)
            Marks = _recent.Dequeue().Marks;
    }

    private static bool HasGoneBack(ProjectionRow earlier, ProjectionRow row)
    {
        var reached = row.Marks.ToDictionary(static mark => (mark.Region, mark.Feed), static mark => mark.Sequence);
        return row.Source != earlier.Source
            || earlier.Marks.Any(mark => reached.GetValueOrDefault((mark.Region, mark.Feed)) < mark.Sequence);
    }
}
