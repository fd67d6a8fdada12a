namespace Akka.Smr.Aggregates.Projections;

/// <summary>
/// Finds out that an open transaction keeps the former versions of a row. PostgreSQL otherwise removes them when their page is full, so the
/// row stays on its page.
/// </summary>
internal sealed class RowMoves
{
    // A query of a few seconds moves the row once or twice.
    private const int MinMoves = 4;

    // More than the versions of a projection's row that fit into a page.
    private const int MaxUpdatesPerPage = 128;

    private string? _page;
    private int _moves;
    private int _updatesOnPage;

    public bool AreFrequent => _moves == MinMoves;

    /// <summary>Records the row's ctid after an update, such as "(7,12)".</summary>
    public void Observe(string ctid)
    {
        var page = ctid.Split(',')[0];
        if (page != (_page ?? page))
        {
            _moves = Math.Min(MinMoves, _moves + 1);
            _updatesOnPage = 0;
        }
        else if (_moves > 0 && ++_updatesOnPage > MaxUpdatesPerPage)
        {
            _moves = 0;
        }

        _page = page;
    }
}
