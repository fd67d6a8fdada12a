using System.Globalization;
using System.Text.RegularExpressions;

namespace TwoSites;

/// <summary>Loses the primary site while customers transfer money, and follows docs/operations/site-runbooks.md.</summary>
internal sealed partial class Story : IDisposable
{
    private readonly CancellationTokenSource _end = new(TimeSpan.FromMinutes(10));
    private readonly Dictionary<string, NodeProcess> _nodes = [];
    private readonly Layout _layout;
    private readonly int _transfersPerStep;
    private readonly Customers _customers;
    private readonly Operator _operator;
    private string _endCause = "The steps are not complete after 10 minutes.";

    public Story(Layout layout, int transfersPerStep) =>
        (_layout, _transfersPerStep, _customers, _operator) =
            (layout, transfersPerStep, new Customers(layout), new Operator(layout, _end.Token));

    /// <summary>Deletes the data of the previous run, and runs all steps. Returns false if a command or a check has failed.</summary>
    public async Task<bool> Run()
    {
        Directory.CreateDirectory(_layout.Folder);
        foreach (var node in Layout.Nodes)
        {
            File.Delete(LogOf(node));
            if (Directory.Exists(_layout.FolderOf(node)))
                Directory.Delete(_layout.FolderOf(node), recursive: true);
        }

        var load = _customers.Run(_end.Token);
        try
        {
            Console.WriteLine("## Both sites start");
            Start(Layout.East);
            Start(Layout.West);
            await _operator.Run("smr site status --wait --url $WEST");
            await _customers.Await(_transfersPerStep, _end.Token);
            await FailBack(await LosePrimary());
            return true;
        }
        catch (Exception failure) when (failure is InvalidOperationException or OperationCanceledException)
        {
            var cause = failure is OperationCanceledException ? _endCause : failure.Message;
            Console.Error.WriteLine($"FAILED: {cause} The nodes' logs are in {_layout.Folder}.");
            return false;
        }
        finally
        {
            await _end.CancelAsync();
            await load.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public void Dispose()
    {
        Kill([.. _nodes.Keys]);
        _customers.Dispose();
        _end.Dispose();
    }

    [GeneratedRegex(@"is the primary\. Commands that were acknowledged after (.*?Z) may be lost")]
    private static partial Regex ReportedCut();

    /// <summary>Kills the primary and promotes the standby. Returns the acknowledged transfers that are lost.</summary>
    private async Task<HashSet<long>> LosePrimary()
    {
        Console.WriteLine("\n## The primary site is lost\n\nKilling e1, e2 and e3 in the middle of the transfers.");
        Kill(Layout.NodesOf(Layout.East));
        await _operator.RunUntilItReports("No node of the primary site", "smr site status --url $WEST");
        await _operator.Run("smr site promote --dry-run --url $WEST");
        var report = await _operator.Run("smr site promote --other-site-is-stopped --url $WEST");
        await _operator.Run("smr status --wait --url $WEST");
        _customers.Site = Layout.West;
        await _operator.Run("smr site resume --url $WEST");
        await _customers.Await(_transfersPerStep, _end.Token);

        Audit.Require(ReportedCut().IsMatch(report), "The promotion has reported no consistent cut.");
        var cut = DateTimeOffset.Parse(ReportedCut().Match(report).Groups[1].Value, CultureInfo.InvariantCulture);
        var lost = await Audit.FindLost(_customers, _end.Token);
        var atRisk = _customers.Acknowledged.Where(each => each.Value.Site == Layout.East && each.Value.At >= cut).Select(each => each.Key)
            .ToHashSet();
        Audit.Require(lost.IsSubsetOf(atRisk), $"Unreported transfers are lost: {string.Join(", ", lost.Except(atRisk))}.");
        Console.WriteLine(
            $"All {_customers.Acknowledged.Count(each => each.Value.At < cut)} transfers that were acknowledged before the cut are there. "
            + $"East acknowledged {atRisk.Count} after it, of which {lost.Count} are lost.");
        return lost;
    }

    private async Task FailBack(HashSet<long> lost)
    {
        Console.WriteLine("\n## Fail back\n\nStarting e1, e2 and e3 with their old data.");
        Start(Layout.East);
        await _operator.RunUntilItReports("at east (halted)", "smr site status --url $EAST");
        await _operator.Run("smr site rejoin --url $EAST");
        await _operator.Run("smr site status --wait --url $EAST");
        await _operator.Run("smr site switch-over --url $EAST");
        _customers.Site = Layout.East;
        await _operator.Run("smr status --wait --url $EAST");
        await _operator.Run("smr site status --wait --url $EAST");
        await _customers.Await(_transfersPerStep, _end.Token);

        Audit.Require(lost.SetEquals(await Audit.FindLost(_customers, _end.Token)), "The fail-back has lost or revived transfers.");
        Console.WriteLine("The fail-back has lost nothing.");
    }

    private string LogOf(string node) => $"{_layout.FolderOf(node)}.log";

    private void Start(string site)
    {
        foreach (var node in Layout.NodesOf(site))
        {
            _nodes.Add(node, new NodeProcess(node, LogOf(node), onFailure: () =>
            {
                _endCause = $"The node {node} has exited. Check that the ports in PORTS are free.";
                _end.Cancel();
            }));
        }
    }

    private void Kill(string[] nodes)
    {
        Array.ForEach(nodes, node => _nodes[node].Kill());
        foreach (var node in nodes)
        {
            _nodes[node].Dispose();
            _nodes.Remove(node);
        }
    }
}
