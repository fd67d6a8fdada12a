using Akka.Actor;
using Akka.Smr;

namespace Released;

/// <summary>
/// The site east (number 4) or west (5) on the stored folders. It reads one command per line and prints <c>reply TEXT</c> for each.
/// </summary>
internal sealed class SiteNode(int number)
{
    private readonly Node _node = Node.Site(number == 4 ? "east" : "west");

    private SmrClient Till => _node.Smr.Client("till");

    public async Task<int> Serve()
    {
        while (Console.ReadLine() is { } line and not "stop")
            Console.WriteLine($"reply {await Execute(line.Split(' '))}");
        await CoordinatedShutdown.Get(_node.System).Run(CoordinatedShutdown.ClrExitReason.Instance);
        return 0;
    }

    private async Task<string> Execute(string[] words)
    {
        switch (words)
        {
            case ["level"]:
                return $"{(await Till.Status()).FeatureLevel}";
            case ["sell", var count]:
                var sell = new Sell(Parcel.Of(int.Parse(count)));
                await Node.Until("it is sold", async () => (await Till.Execute<int>(sell, "clerk", sell.Parcel.Number)).IsDone);
                break;
            case ["sold", var count]:
                await Node.Until($"{count} are sold", async () =>
                    (await Till.Query<Sales>(new GetState(), ReadConsistency.Local)).Value?.Parcels.Count == int.Parse(count));
                break;
            case ["switch-over"]:
                await Node.Until("this site has taken over", async () =>
                {
                    await _node.Smr.Site.SwitchOver();
                    return true;
                });
                break;
            default:
                throw new ArgumentException($"Unknown command: {string.Join(' ', words)}");
        }

        return "done";
    }
}
