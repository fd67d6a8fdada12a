using System.Globalization;
using Akka.Smr;
using Akka.Smr.Projections;
using Statements;

int[] ports = [.. (Environment.GetEnvironmentVariable("PORTS") ?? "4061 4062 4063").Split(' ').Select(
    port => int.Parse(port, CultureInfo.InvariantCulture))];
var folder = Environment.GetEnvironmentVariable("DATA") ?? "artifacts";
var file = Path.Combine(Directory.CreateDirectory(folder).FullName, "statements.db");

switch (args)
{
    case ["member", var number]:
        await Node.StartMember(int.Parse(number, CultureInfo.InvariantCulture), ports, folder).WhenTerminated;
        break;

    case ["read"]:
        using (var database = ReadModel.Open(file))
            await Smr.Get(Node.StartOutside(ports)).RunProjection(Node.Group, new ReadModel(), database);
        break;

    case ["pay", var from, var to, var cents]:
        var smr = Smr.Get(Node.StartOutside(ports));
        await smr.WaitUntilServing();
        var paid = await smr.Client(Node.Group).Execute<long>(new Pay(from, to, long.Parse(cents, CultureInfo.InvariantCulture)));
        Console.WriteLine(paid.IsDone ? $"{from} has {paid.Value} cents." : paid.Detail);
        break;

    case ["show"]:
        using (var database = ReadModel.Open(file))
        {
            foreach (var (account, lines, sum) in ReadModel.Sums(database))
                Console.WriteLine($"{account} {sum} cents, from {lines} payments");
        }

        break;

    default:
        Console.Error.WriteLine("Usage: Statements member 1|2|3, read, pay FROM TO CENTS, or show.");
        return 2;
}

return 0;
