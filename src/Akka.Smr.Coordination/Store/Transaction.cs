using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf.Collections;

namespace Akka.Smr.Coordination.Store;

/// <summary>
/// A transaction whose conditions have been evaluated, including those of nested transactions. As in etcd, all conditions see the state
/// before the transaction, so its operations can be validated before anything is changed.
/// </summary>
internal sealed class Transaction
{
    private readonly bool _succeeded;
    private readonly RepeatedField<RequestOp> _operations;
    private readonly List<Transaction> _inner = [];

    private Transaction(KeyTree keys, TxnRequest request, RequestBudget budget)
    {
        foreach (var condition in request.Compare)
        {
            if (!condition.RangeEnd.IsEmpty)
                budget.TryExamine(keys.CountIn(KeyBounds.Of(condition.Key, condition.RangeEnd)));
        }

        _succeeded = !budget.IsExhausted && Conditions.Hold(keys, request.Compare);
        _operations = budget.IsExhausted ? [] : _succeeded ? request.Success : request.Failure;
        budget.Reserve(_operations.Count + 1);
        foreach (var operation in _operations)
        {
            if (operation.RequestCase == RequestOp.RequestOneofCase.RequestTxn)
                _inner.Add(new Transaction(keys, operation.RequestTxn, budget));
        }
    }

    /// <summary>
    /// Runs a transaction and returns the result of <see cref="RequestBudget.Settle"/>. After an error the write batch must be discarded.
    /// </summary>
    public static object Run(WriteBatch batch, TxnRequest request, RequestBudget budget, in CommandContext now)
    {
        if (TransactionRules.Check(request) is { } invalid)
            return invalid;
        var transaction = new Transaction(batch.Keys, request, budget);
        if (transaction.Check(batch.Before, now) is { } error)
            return error;
        var response = transaction.Apply(batch, budget);
        response.Header = now.Header(batch.Revision);
        return budget.Settle(response);
    }

    private StoreError? Check(StoreState state, in CommandContext now)
    {
        var inner = 0;
        foreach (var operation in _operations)
        {
            var error = operation.RequestCase switch
            {
                RequestOp.RequestOneofCase.RequestRange => state.Check(operation.RequestRange.Revision),
                RequestOp.RequestOneofCase.RequestPut => PutRules.Check(state, operation.RequestPut, now),
                RequestOp.RequestOneofCase.RequestTxn => _inner[inner++].Check(state, now),
                _ => null,
            };
            if (error is not null)
                return error;
        }

        return null;
    }

    private TxnResponse Apply(WriteBatch batch, RequestBudget budget)
    {
        var response = new TxnResponse { Header = new ResponseHeader(), Succeeded = _succeeded };
        var inner = 0;
        foreach (var operation in _operations)
        {
            if (budget.IsExhausted)
                break;
            var answer = new ResponseOp();
            switch (operation.RequestCase)
            {
                case RequestOp.RequestOneofCase.RequestRange:
                    answer.ResponseRange = RangeReader.Read(batch.Before, batch.Keys, operation.RequestRange, Header(batch), budget);
                    break;
                case RequestOp.RequestOneofCase.RequestPut:
                    answer.ResponsePut = PutRules.Apply(batch, operation.RequestPut);
                    answer.ResponsePut.Header = Header(batch);
                    if (answer.ResponsePut.PrevKv is { } previous && !budget.TryInclude(previous, batch.Before.Revision) && budget.IsPaged)
                        (answer.ResponsePut.PrevKv, answer.ResponsePut.PrevKvOmitted) = (null, true);
                    break;
                case RequestOp.RequestOneofCase.RequestDeleteRange:
                    answer.ResponseDeleteRange = Deletion.Apply(batch, operation.RequestDeleteRange, budget);
                    answer.ResponseDeleteRange.Header = Header(batch);
                    break;
                default:
                    answer.ResponseTxn = _inner[inner++].Apply(batch, budget);
                    break;
            }

            response.Responses.Add(answer);
        }

        return response;
    }

    private static ResponseHeader Header(WriteBatch batch) => new() { Revision = batch.Revision };
}
