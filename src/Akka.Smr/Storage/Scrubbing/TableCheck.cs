using Akka.Smr.Storage.Tables;

namespace Akka.Smr.Storage.Scrubbing;

/// <summary>
/// Checks the rows of a table file, inside the actor of the tables. It reads through a new view, whose cache is empty, and releases that
/// view after each step, so that it delays no checkpoint. The sum of the rows that it has read follows the changes of those checkpoints.
/// </summary>
internal sealed class TableCheck(TableFiles files)
{
    private ITableFile? _file;
    private ITableView? _view;
    private KeySpace _space;
    private KeyRange _rest;
    private RowSum _sum;

    public ScrubStep ReadNext(ScrubNext request)
    {
        if (files.Summary is null)
            return new ScrubStep(0);
        try
        {
            if (request.IsFirst || _view is null || _file != files.File)
                Begin();
            return ReadAndRelease(_view!);
        }
        catch (InvalidDataException corrupt)
        {
            var text = $"The table file {files.Name} is corrupt: {corrupt.Message}";
            return new ScrubStep(0) { Defect = new(StorageParts.Tables, text) { Cause = corrupt.Message } };
        }
        catch (IOException failure)
        {
            return new ScrubStep(0) { Failure = $"The table file {files.Name} cannot be read: {failure.Message}" };
        }
    }

    private void Begin()
    {
        CloseView();
        (_file, _space, _rest, _sum) = (files.File, KeySpace.Meta, KeyRange.All, default);
        _view = _file.OpenView();
        files.Observer = OnRowChanged;
    }

    private void OnRowChanged(TableRow row, bool isAdded)
    {
        if (_space == KeySpace.Rows && KeyRange.Compare(row.Key, _rest.From) < 0)
            _sum = isAdded ? _sum.With(row) : _sum.Without(row);
    }

    private ScrubStep ReadAndRelease(ITableView view)
    {
        var bytes = 0L;
        try
        {
            for (; _space <= KeySpace.Rows; (_space, _rest) = (_space + 1, KeyRange.All))
            {
                foreach (var row in view.Scan(_space, _rest))
                {
                    _sum = _space == KeySpace.Rows ? _sum.With(row) : _sum;
                    if ((bytes += row.Key.Length + row.Stored.Length) < ScrubStep.TargetBytes)
                        continue;
                    _rest = _rest.Beyond(row.Key, descending: false);
                    return new ScrubStep(bytes, _sum.Count / (files.Summary!.Sum.Count + 1.0));
                }
            }

            if (TableSummary.Of(view) != files.Summary || files.Summary!.Sum != _sum)
                throw new InvalidDataException("Its rows do not match their checkpoint.");
        }
        finally
        {
            view.Release();
        }

        CloseView();
        return new ScrubStep(bytes);
    }

    private void CloseView()
    {
        // A file that was replaced has closed its views.
        var view = _file == files.File ? _view : null;
        (_view, files.Observer) = (null, null);
        view?.Dispose();
    }
}
