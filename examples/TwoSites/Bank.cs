using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.Calls;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace TwoSites;

/// <summary>Moves an amount from one account to another.</summary>
internal sealed record Transfer(int From, int To, long Amount);

/// <summary>The bank's HTTP API.</summary>
internal static class Bank
{
    public const string Region = "accounts";
    public const int Accounts = 20;
    public const long Total = Accounts * Account.OpeningBalance;

    public static void Map(WebApplication app)
    {
        app.MapPut("/transfers/{id}", Book);
        app.MapPost("/transfers", BookWithKey);
        app.MapGet("/accounts", ReadAll);
        app.MapGet("/accounts/{number}", ReadLocally);
    }

    /// <summary>Runs a transfer exactly once. The client may repeat it with the same id, also at the other site.</summary>
    private static async Task<IResult> Book(long id, Transfer transfer, ActorSystem system) => id < 1
        ? Results.BadRequest("The id must be positive.")
        : await Commit(Smr.Get(system).Transaction(session: "transfer", sequence: id), id, transfer);

    /// <summary>Like <see cref="Book"/>, for a client that does not number its transfers. Statements list them with the id 0.</summary>
    private static async Task<IResult> BookWithKey(HttpRequest request, Transfer transfer, ActorSystem system) =>
        request.Headers["Idempotency-Key"].ToString() is { Length: > 0 } key
            ? await Commit(Smr.Get(system).Transaction().WithIdempotencyKey(Region, $"{transfer.From}", key), id: 0, transfer)
            : Results.BadRequest("The header Idempotency-Key is missing. Send any text that is unique for the paying account.");

    private static async Task<IResult> Commit(AggregateTransaction transaction, long id, Transfer transfer)
    {
        if (transfer is not { From: >= 0 and < Accounts, To: >= 0 and < Accounts, Amount: > 0 and <= Total })
            return Results.BadRequest($"The accounts must be from 0 to {Accounts - 1}, and the amount from 1 to {Total}.");
        var result = await transaction
            .Execute(Region, $"{transfer.From}", new Book(id, -transfer.Amount))
            .Execute(Region, $"{transfer.To}", new Book(id, transfer.Amount))
            .Commit();
        return result.IsDone ? Results.Ok() : NotDone(result);
    }

    /// <summary>Returns all accounts as of one moment. Only the primary can do that.</summary>
    private static async Task<IResult> ReadAll(ActorSystem system)
    {
        var numbers = Enumerable.Range(0, Accounts);
        var result = await Smr.Get(system).ReadTogether(numbers.Select(number => (Region, $"{number}", (object)new GetStatement())));
        return result.IsDone ? Results.Ok(numbers.Select(result.Reply<Statement>)) : NotDone(result);
    }

    /// <summary>Returns an account as this site has it. The standby serves this too.</summary>
    private static async Task<IResult> ReadLocally(int number, IRequiredActor<Account> accounts)
    {
        if (number is < 0 or >= Accounts)
            return Results.NotFound($"The accounts have the numbers 0 to {Accounts - 1}.");
        try
        {
            var query = new ShardingEnvelope($"{number}", new SmrQuery(new GetStatement(), ReadConsistency.Local));
            return Results.Ok(await accounts.ActorRef.Ask<Statement>(query, Timeout.InfiniteTimeSpan));
        }
        catch (SmrRejectedException rejected)
        {
            return Results.Text($"{rejected.Reason}", statusCode: StatusCodes.Status503ServiceUnavailable);
        }
    }

    /// <summary>Only the reason of a refusal is meant for the client. Any other detail may quote an exception.</summary>
    private static string ReasonOf(TransactionResult result) => result.Failure == SmrFailure.Refused ? $"{result.Detail}"
        : result.Outcome == SmrOutcome.Rejected ? $"{result.Rejection}"
        : $"{result.Outcome}";

    private static IResult NotDone(TransactionResult result) => Results.Text(ReasonOf(result), statusCode: result switch
    {
        { Outcome: SmrOutcome.Failed } => StatusCodes.Status409Conflict,
        { Outcome: SmrOutcome.Rejected, Rejection: SmrRejection.KeyReused } => StatusCodes.Status422UnprocessableEntity,
        { Outcome: SmrOutcome.Unknown, Unknown: UnknownReason.StaleSequence } => StatusCodes.Status410Gone,
        _ => StatusCodes.Status503ServiceUnavailable,
    });
}
